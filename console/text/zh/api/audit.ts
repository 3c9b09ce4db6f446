import type { audit as english } from '../../../../protocol/messages/audit.ts';

export const audit: Record<keyof typeof english, string> = {
  'audit.corrupt': '在 {holder} 上，{file} 的第 {line} 行被修改，或其之前的行被删除。',
  'audit.truncated': '在 {holder} 上，{file} 缺少从第 {line} 行起的记录。其他主机仍保存着这些记录。',
  'audit.diverged': '在 {holder} 上，{file} 从第 {line} 行起与另一份副本不同。其中一份已被重写。',
  'audit.gap': '{holder} 上 {file} 第 {line} 行之前的记录不在任何已响应的主机上。',
  'audit.invalid-time': '“{text}”不是有效的日期或时间。',
  'audit.host-not-found': '审计日志中没有主机“{host}”的记录。',
  'audit.copies-full': '此主机上的审计日志副本已达到大小上限。',
  'audit.incomplete': '{hosts} 没有响应，导出将不完整。请重试，或缩短时间范围。',
};
