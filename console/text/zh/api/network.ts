import type { network as english } from '../../../../protocol/messages/network.ts';

export const network: Record<keyof typeof english, string> = {
  'network.starting': '容器网络正在启动。',
  'network.slow': '容器网络的变更耗时过长。请检查此主机的负载和磁盘。',
  'network.lan-on-worker': '工作主机无法加入 macvlan 网络“{network}”。请将应用部署到由完整成员组成的集群。',
  'network.lan-exhausted': '网络“{network}”在 {range} 中没有空闲地址。请移除其中的容器，或使用更大的范围重新创建它。',
  'network.lan-slice-exhausted':
    '其他主机不可达期间，本主机只能使用 {range} 的一部分，网络“{network}”在这部分中没有空闲地址。请恢复这些主机，或将它们从网格中移除。',
  'network.lan-lease-failed': '无法获取网络“{network}”上的地址：{reason}',
  'network.lan-route-failed': '无法在 macvlan 容器中添加通往容器网络的路由：{reason}',
  'network.lan-address-conflict':
    '网络“{network}”上的 {address} 在网络分区期间被重复分配。{container} 的租约较新，将被替换',
  'network.not-ready': '此主机的容器网络尚未就绪。{reason}',
  'network.no-subnet-yet': '此主机与网格同步之后才能选择子网。',
  'network.subnets-exhausted': '{range} 中的主机子网已全部占用。请移除不再需要的主机。',
  'network.container-addresses-exhausted':
    '此主机子网 {subnet} 的 {count} 个地址已全部占用。请在其他主机上运行该副本。',
  'network.app-addresses-exhausted': '{range} 中的地址已全部占用，{app} 没有应用地址。请删除不再需要的应用。',
  'network.subnet-conflict':
    '{host} 和 {winner} 都申领了子网 {lost}。{winner} 申领在先，因此 {host} 改用 {subnet} 并重建其容器',
  'network.app-address-conflict':
    '{app} 和 {winner} 都申领了应用地址 {lost}。{winner} 申领在先，因此 {app} 改用 {address}',
  'network.not-found': '网络“{name}”不存在。',
  'network.default-undeletable': '堆栈的默认网络不能删除，它随堆栈一起删除。',
  'network.already-exists': '网络“{name}”已存在。如需修改，请删除后重新创建。',
  'network.too-many': '一个网格最多可有 {max} 个网络。请删除不再需要的网络。',
  'network.in-use':
    '网络“{name}”正被 {count} 个应用使用，例如 {apps}。请先取消部署，或在不使用该网络的情况下重新部署。',
  'network.invalid': '网络无效：{errors*；}',
  'network.field-reserved': '“{name}”是保留名称，请换一个名称',
  'network.field-internal-macvlan': 'macvlan 网络不能是内部网络',
  'network.field-host-bits': '必须是该范围的第一个地址，例如 {expected}',
  'network.field-outside-subnet': '必须位于子网 {subnet} 之内',
  'network.field-in-mesh-range': '不能与容器网络的地址范围 {range} 重叠',
  'network.field-parent-taken': '网络“{name}”已使用该接口',
  'network.field-subnet-taken': '与网络“{name}”的子网重叠',
  'network.field-unknown': '网络“{name}”不存在。请先创建：shoal network create {name}',
  'network.field-second-macvlan': '“{first}”和“{name}”都是 macvlan 网络，一个容器只能加入其中一个',
  'network.field-macvlan-workers': '工作主机无法加入 macvlan 网络“{name}”。请不要允许此应用使用工作主机',
  'network.event-created': '已创建网络 {name}',
  'network.event-deleted': '已删除网络 {name}',
  'network.reaches-no-host':
    '其隧道无法连通任何其他主机。请在所有主机之间（包括云防火墙）放行 UDP 端口 {port}。详情请在 {host} 上运行 `shoal doctor`。',
  'network.reaches-not-all':
    '其隧道无法连通 {hosts}。请在所有主机之间（包括云防火墙）放行 UDP 端口 {port}。详情请在 {host} 上运行 `shoal doctor`。',
  'network.unhealthy': '{host} 的网络有问题。{reason}',
  'network.recovered': '{host} 的网络已恢复',
  'network.check-mtu-not-run': '无法检查到 {host} 的 MTU。{reason}',
  'network.check-off': '{host} 已关闭容器网络（SHOAL_NETWORK=off），因此未检查隧道。',
  'network.check-no-subnet': '{host} 不在容器网络中。它设置了 SHOAL_NETWORK=off，或其网络服务从未启动。',
  'network.check-service-ok': '{host} 的网络服务正在运行，使用 {range} 中的子网 {subnet}。',
  'network.check-service-failed': '{host} 的网络服务未正常工作。{reason}',
  'network.check-not-run': '无法检查到 {host} 的隧道。{reason}',
  'network.check-tunnel-ok': '到 {host} 的隧道正常。',
  'network.check-tunnel-direct': '到 {host} 的隧道正常，为直连。',
  'network.check-tunnel-relayed': '到 {host} 的隧道正常，经 {relay} 中继。',
  'network.check-path-direct': '从 {host} 到 {hosts} 的路径为直连。',
  'network.check-path-relayed': '从 {host} 到 {hosts} 的路径经 {relay} 中继。',
  'network.check-path-none':
    '从 {host} 到 {hosts} 没有路径：它们都在 NAT 后，且没有共同的中继。请启动一台地址可达的主机，并放行到它的 UDP 端口 {port}。详情请在 {host} 上运行 `shoal doctor`。',
  'network.check-nat-no-path':
    '到 {host} 的隧道不通：两台主机都在 NAT 后，直连和中继均不可用。请检查两台主机的代理是否在运行，以及它们能否向一台地址可达的主机的 UDP 端口 {port} 发送数据。',
  'network.check-nat-silent':
    '到 {host} 的隧道不通。它在 NAT 后，因此必须由它连接此主机。请允许任意地址访问此主机的 UDP 端口 {port}，并检查 {host} 所在的网络是否允许出站 UDP。',
  'network.check-nat-no-handshake':
    '到 {host} 的隧道不通：未能与 {endpoint} 完成 WireGuard 握手。请允许任意地址访问 {host} 的 UDP 端口 {peerPort}，并检查此主机所在的网络是否允许出站 UDP。',
  'network.check-host-down': '{host} 的代理和隧道均无响应。请检查该主机是否在运行且可以访问。',
  'network.check-no-endpoint': '到 {host} 的隧道不通，因为其地址未知。请在 {host} 上设置 SHOAL_ADVERTISE。',
  'network.check-no-handshake':
    '到 {host} 的隧道不通：未能与 {endpoint} 完成 WireGuard 握手。请放行到 {host} 的 UDP 端口 {peerPort} 和到本主机的 UDP 端口 {port}，并检查 {host} 上的 shoal-wireguard 是否在运行。',
  'network.check-no-traffic':
    '到 {host} 的隧道不通，但 {ageS} 秒前曾与 {endpoint} 完成 WireGuard 握手。请检查 UDP 端口 {peerPort} 是否仍然开放，以及两台主机的防火墙是否接受接口 {tunnel} 的入站流量。',
  'network.check-mtu-ok': '{mtu} 字节的数据包可以到达 {host}。',
  'network.check-mtu-too-large':
    '小数据包可以到达 {host}，但 {mtu} 字节的数据包会丢失。两台主机之间某段链路的 MTU 小于其接口的 MTU。请相应调低主机接口的 MTU。',
  'network.check-dns-ok': '{host} 的 DNS 服务器在 {address} 正常响应。',
  'network.check-dns-silent':
    '{host} 的 DNS 服务器在 {address} 的 UDP 端口 53 无响应。请在 {host} 上检查 shoal-network 是否在运行、该端口是否被其他程序占用，以及防火墙是否在接口 {tunnel} 上放行该端口。',
  'network.routes-unreadable':
    '无法读取此主机的路由：{reason}。请安装 iproute2，或设置 SHOAL_NETWORK=off 以在没有容器网络的情况下运行。',
  'network.range-overlaps-at-init':
    '容器网络的地址范围 {range} 与此主机在 {device} 上到 {route} 的路由重叠。请用 install.sh --network-range 或 shoal agent init --network-range 选择一个所有主机都未使用的范围。',
  'network.range-overlaps-at-join':
    '网格的容器网络使用 {range}，它与此主机在 {device} 上到 {route} 的路由重叠。请删除该路由，或设置 SHOAL_NETWORK=off 以在没有容器网络的情况下加入。令牌尚未使用。',
  'network.check-mtu-unknown': '此主机无法运行 ping，因此无法检查到 {host} 的 MTU。请安装 iputils-ping。',
};
