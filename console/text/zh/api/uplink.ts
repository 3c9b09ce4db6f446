import type { uplink as english } from '../../../../protocol/messages/uplink.ts';

export const uplink: Record<keyof typeof english, string> = {
  'uplink.cut-off': '此工作主机未连接到任何成员。其容器会继续运行。请检查它能否访问某个成员的代理端口。',
  'uplink.not-connected': '该工作主机未连接到任何成员。请在该主机上用 `shoal doctor` 检查其代理。',
  'uplink.refused': '工作主机无权执行此操作（{what}）。',
  'uplink.too-fast': '该工作主机已超出速率限制。请一分钟后重试。',
  'uplink.no-api': '它不提供 API。请在完整成员上运行该命令，或用 `shoal login URL` 连接到完整成员。',
};
