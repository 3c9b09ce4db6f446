import type { accessLogs as english } from '../../../../protocol/messages/access-logs.ts';

export const accessLogs: Record<keyof typeof english, string> = {
  'access-logs.write-failed': '{host} 无法写入访问日志，正在丢弃日志行。请求不受影响。请检查其磁盘：{reason}',
  'access-logs.recovered': '{host} 已恢复写入访问日志',
  'access-logs.proxy-restarted':
    '{host} 的代理已重启。其访问日志可能缺少重启前最后 2 秒的请求，或 agent 未运行期间的请求',
  'access-logs.queue-full': '{host} 的代理丢弃了 {count} 行访问日志，因为 agent 未运行或来不及处理',
  'access-logs.missing': '缺少 {host} 的日志行：{reason}',
  'access-logs.resumed': '{host} 已恢复响应。',
  'access-logs.dropped': '{host} 丢弃了此应用的 {count} 行日志（最近一次在 {at}），因为磁盘故障或 agent 来不及处理。',
  'access-logs.failing': '{host} 无法写入访问日志，已丢弃此应用的 {count} 行日志。请检查其磁盘。',
  'access-logs.damaged': '{host} 上的一个访问日志文件已损坏（例如因为断电）。损坏部分的日志行已跳过。',
  'access-logs.rotated': '为了不超过保留时间和大小的上限，{host} 已删除 {at} 之前的日志行。',
  'access-logs.invalid-time': '`{field}` 不是有效的时间：{text}。请使用 2026-01-31T12:00:00Z 或 10m 这样的格式。',
  'access-logs.follow-with-until': '无法跟踪有结束时间的日志。请只使用 `follow` 或 `until` 之一。',
};
