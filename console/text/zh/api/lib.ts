import type { lib as english } from '../../../../protocol/messages/lib.ts';

export const lib: Record<keyof typeof english, string> = {
  'lib.disk-failed': '无法访问该主机的磁盘：{reason}',
  'lib.missing-module': '此操作需要模块 {folder}，而代理未加载它',
  'lib.queue-full': '{key} 排队中的更改过多（{count} 项）。请稍后重试。',
};
