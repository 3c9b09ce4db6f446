import type { operations as english } from '../../../../protocol/messages/operations.ts';

export const operations: Record<keyof typeof english, string> = {
  'operations.not-found': '操作 {id} 不存在。',
  'operations.locked': '操作 {id}（{title}）仍在运行。请用 `shoal op watch {id}` 等待它结束。',
  'operations.committed': '操作 {id} 已过了可撤销的阶段，无法取消。请用 `shoal op watch {id}` 等待它结束。',
  'operations.not-failed': '只有失败或已取消的操作才能重试。请查看 `shoal op show {id}`。',
  'operations.no-retry': '操作 {id} 无法重试。请重新执行启动它的命令。',
  'operations.subject-changed': '操作 {id} 的对象已被删除或替换，无法重试。请重新执行启动它的命令。',
  'operations.named': '{name}',
  'operations.event-cancel': '正在取消操作 {id}',
  'operations.timed-out': '{duration} 后超时：{what}',
  'operations.no-progress': '步骤“{step}”在 {duration} 内没有进展。',
  'operations.interrupted': '步骤“{step}”因其代理停止或与集群失去联系而中断，且不能重复执行。',
  'operations.other-step-failed': '因另一个步骤失败而停止。',
  'operations.undo-failed': '步骤“{step}”未能撤销更改：{reason}',
  'operations.internal': 'Shoal 意外出错。详情见 {host} 的日志。',
  'operations.retrying': '等待重试：{reason}',
  'operations.waiting-for-host': '等待 {host} 响应',
  'operations.waiting-for-majority': '等待能联系到更多成员',
  'operations.waiting-for-operation': '等待操作 {id}',
};
