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
  'stopped-stacks.no-app': '堆栈“{stack}”没有应用“{app}”。要列出其应用，请运行：shoal ls {stack}',
  'stopped-stacks.empty': '堆栈“{stack}”没有应用。要部署它，请运行：shoal stack deploy {stack}',
  'stopped-stacks.not-deployed':
    '堆栈“{stack}”没有应用，因为上次部署未成功。要查看原因，请运行：shoal stack show {stack}。要重试，请运行：shoal stack deploy {stack}',
  'stopped-stacks.no-replicas':
    '那里没有部署副本，而任务不能以这种方式启动或停止。要列出应用，请运行：shoal ls {stack}',
  'stopped-stacks.databases-kept':
    '以下数据库保持运行，因为其他堆栈可能在使用：{databases}。要包含其中一个，请运行：shoal {verb} {stack}/{database}',
  'stopped-stacks.no-containers':
    '{stack}/{app} 没有可停止的容器，但之后仍可能启动，例如被请求唤醒。要避免这种情况，请运行：shoal scale {stack}/{app} 0',
  'stopped-stacks.stop-host-down': '无法连接 {hosts}，因此未在其上停止 {stack}/{app}。请在主机恢复或其副本迁移后重试。',
  'stopped-stacks.start-host-down':
    '无法连接 {hosts}，因此未在其上启动 {stack}/{app}。要在其他主机上启动，请运行：shoal restart {stack}/{app}',
  'stopped-stacks.start-failed': '{stack}/{app} 已启动，但无法保持运行。要查看原因，请运行：shoal logs {stack}/{app}',
  'stopped-stacks.interrupted': '其堆栈已停止。',
  'stopped-stacks.waiting-for-stop': '正在等待 {apps} 的容器停止',
  'stopped-stacks.waiting-for-start': '正在等待 {apps} 变为健康',
};
