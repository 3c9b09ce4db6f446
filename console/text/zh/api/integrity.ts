import type { integrity as english } from '../../../../protocol/messages/integrity.ts';

export const integrity: Record<keyof typeof english, string> = {
  'integrity.version-in-use':
    '{app} 的版本 {version} 正在使用中。请部署其他版本，并等到该版本没有容器或运行，且不再是自动回滚的目标。',
  'integrity.stack-busy': '堆栈 {stack} 上有操作正在进行，可能会回退到该版本。请等待操作结束。',
  'integrity.event-version-deleted': '删除了 {app} 的版本 {version}',
  'integrity.event-restored': '已恢复被并发删除但 {app} 仍在使用的对象：{names}',
  'integrity.event-app-restored': '已恢复 {app}，因为在网络分区期间取代它的部署失败了',
  'integrity.event-stack-restored': '已恢复堆栈 {stack}，因为在删除期间有内容被添加到其中',
  'integrity.event-renumbered': '网络分区的两侧都创建了 {app} 的 v{from}，其中一个现为 v{to}',
};
