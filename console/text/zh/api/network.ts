import type { network as english } from '../../../../protocol/messages/network.ts';

export const network: Record<keyof typeof english, string> = {
  'network.starting': '容器网络正在启动。',
  'network.not-ready': '此主机的容器网络尚未就绪。{reason}',
  'network.no-subnet-yet': '此主机与网格同步之后才能选择子网。',
  'network.subnets-exhausted': '{range} 中的主机子网已全部占用。请移除不再需要的主机。',
  'network.container-addresses-exhausted':
    '此主机子网 {subnet} 的 {count} 个地址已全部占用。请在其他主机上运行该副本。',
  'network.service-addresses-exhausted': '{range} 中的地址已全部占用，{app} 没有服务地址。请删除不再需要的应用。',
  'network.subnet-conflict':
    '{host} 和 {winner} 都申领了子网 {lost}。{winner} 申领在先，因此 {host} 改用 {subnet} 并重建其容器',
  'network.service-address-conflict':
    '{app} 和 {winner} 都申领了服务地址 {lost}。{winner} 申领在先，因此 {app} 改用 {address}',
};
