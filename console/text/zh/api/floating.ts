export const floating = {
  'floating.range-invalid':
    '“{range}”不是有效的地址范围。请使用同一个 /24 中 .1 到 .254 的地址，例如 192.168.1.240-192.168.1.249。',
  'floating.range-off-lan': '{range} 不在任何有响应且匹配选择器的主机所在的局域网中。请使用主机子网中的空闲地址。',
  'floating.range-has-host': '地址范围包含 {address}，它是 {host} 的地址或路由器。请选择其他范围。',
  'floating.range-has-reserved': '地址范围包含子网 {subnet} 的第一个或最后一个地址，主机无法使用它。请选择其他范围。',
  'floating.range-overlaps': '浮动地址范围与容器地址 {range} 重叠。请选择其他范围。',
  'floating.range-in-use': '{address} 正在使用中。请先释放：shoal network floating rm',
  'floating.no-range': '网格没有浮动地址范围。网格管理员可以这样设置：shoal setting set floating-range --range',
  'floating.range-full':
    '所有浮动地址都已占用。请释放一个，或请网格管理员扩大地址范围：shoal setting set floating-range --range',
  'floating.not-free': '{address} 不是地址范围 {first}-{last} 中的空闲地址。请选择其他地址，或让 Shoal 选择。',
  'floating.not-found': '没有可释放的浮动地址。列出浮动地址：shoal network floating ls',
  'floating.target-invalid': '请同时指定堆栈和应用；对于入口则都不指定。',
  'floating.ports-required': '应用至少需要一个端口，例如 5432、80:8080 或 udp/53。',
  'floating.ports-unused': '入口的地址提供所有路由，因此不接受端口。请将其删除。',
  'floating.port-invalid': '“{text}”不是有效的端口。请使用 5432、80:8080 或 udp/53 这样的值。',
  'floating.port-repeated': '端口 {port} 重复。请删除其中一个。',
  'floating.port-protected':
    '{address} 不能提供端口 {port}，因为这会绕过通往该端口的路由的访问策略。请删除该端口或该策略。',
  'floating.confined': '预览和分叉中的应用不能使用浮动地址。请使用路由。',
  'floating.conflict':
    '网络分区后，浮动地址 {address} 在地址范围中已不再空闲，因此不在此处提供服务。获取其他地址：shoal network floating set',
  'floating.unheld':
    '没有主机持有浮动地址 {address}，其客户端得不到响应。它所在的局域网中需要有一台健康且未排空的主机。',
  'floating.no-ingress-host':
    '没有主机持有浮动地址 {address}，因为它所在的局域网中没有正在服务的入口主机。NAT 之后的主机必须明确选择：shoal setting set ingress --selector',
  'floating.duplicate':
    '浮动地址 {address} 同时由 {hosts*、} 持有。这些主机互相收不到通告：请在它们之间放行 VRRP（IP 协议 112），或排除其他局域网：shoal setting set floating-range --selector',
  'floating.host-problem': '{host} 无法持有浮动地址 {address}：{reason}',
  'floating.not-running': 'keepalived 未运行。请在该主机上检查：journalctl -u shoal-floating',
  'floating.proxy-unhealthy': '它的入口代理未通过健康检查。请检查：shoal route hosts',
  'floating.check-ok': '浮动地址 {address} 由 {host} 持有',
  'floating.check-unknown': '浮动地址 {address} 可能由代理无响应的主机持有',
  'floating.ingress-set': '为入口分配浮动地址',
  'floating.ingress-deleted': '释放入口的浮动地址',
  'floating.app-set': '设置 {app} 的浮动地址',
  'floating.app-deleted': '释放 {app} 的浮动地址',
};
