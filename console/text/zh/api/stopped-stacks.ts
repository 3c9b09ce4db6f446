import type { stoppedStacks as english } from '../../../../protocol/messages/stopped-stacks.ts';

export const stoppedStacks: Record<keyof typeof english, string> = {
  'stopped-stacks.in-bin':
    '堆栈“{stack}”在回收站中。要恢复它，请运行：shoal stack undelete {stack}。要永久删除它，请运行：shoal stack rm {stack} --purge',
  'stopped-stacks.renaming': '堆栈“{stack}”在重命名期间已停止。请在结束后重试。查看进度：shoal op watch {id}',
  'stopped-stacks.undeleting': '堆栈“{stack}”正在从回收站恢复。请在它启动后重试。查看进度：shoal op watch {id}',
  'stopped-stacks.not-in-bin': '堆栈“{stack}”不在回收站中。要查看回收站，请运行：shoal stack ls --bin',
  'stopped-stacks.not-healthy': '堆栈“{stack}”已恢复，但 {apps} 不健康。要查看原因，请运行：shoal stack ps {stack}',
  'stopped-stacks.routes-taken': '以下路由的地址已被其他堆栈占用，因此未恢复：{routes}',
  'stopped-stacks.quota-of-bin': '回收站中的堆栈也计入配额：{stacks}。要清空回收站，请运行：shoal stack rm --bin',
  'stopped-stacks.interrupted': '其堆栈已停止。',
  'stopped-stacks.waiting-for-stop': '正在等待 {apps} 的容器停止',
  'stopped-stacks.waiting-for-start': '正在等待 {apps} 变为健康',
};
