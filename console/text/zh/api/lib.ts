import type { lib as english } from '../../../../protocol/messages/lib.ts';

export const lib: Record<keyof typeof english, string> = {
  'lib.disk-failed': '无法访问该主机的磁盘：{reason}',
  'lib.queue-full': '{key} 排队中的更改过多（{count} 项）。请稍后重试。',
};
