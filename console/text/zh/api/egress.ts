import type { egress as english } from '../../../../protocol/messages/egress.ts';

export const egress: Record<keyof typeof english, string> = {
  'egress.invalid-destination':
    '“{text}”不是有效的目标。请填写 IPv4 地址或网段，可附带端口和协议，例如 10.0.0.0/8 或 192.0.2.7:443/tcp。不支持主机名。',
  'egress.metadata-destination':
    '“{text}”是链路本地或元数据地址，允许列表无法开放它。请为单个应用开放：shoal network exempt STACK/APP --metadata',
  'egress.default-network': '堆栈的默认网络没有允许列表。请限制其团队，或将应用加入一个命名网络并限制该网络。',
  'egress.macvlan-network': '网络“{name}”是 macvlan 网络，其流量不经过主机。请在局域网的防火墙中限制它。',
  'egress.event-limited': '{subject} 的出站流量已限制为 {count} 个目标。',
  'egress.event-unlimited': '{subject} 的出站限制已移除。',
  'egress.event-exceptions-set': '{stack}/{app} 的网络例外已更改：{changes}。',
  'egress.build-unguarded': '此主机无法隔离构建步骤的网络：{reason}',
  'egress.build-network-off':
    '此主机设置了 SHOAL_NETWORK=off，无法对构建应用团队的出站限制。请给主机添加标签 builds=off，然后重新运行构建。',
};
