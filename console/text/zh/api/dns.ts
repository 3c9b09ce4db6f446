import type { dns as english } from '../../../../protocol/messages/dns.ts';

export const dns: Record<keyof typeof english, string> = {
  'dns.route-without-name': '路由 {route} 不存在、未生效或没有域名。列出路由：shoal route ls',
  'dns.domain-ready': '{name} 已解析到本网格。',
  'dns.domain-localhost': '{name} 始终解析到访问者自己的机器，无需 DNS 记录。',
  'dns.domain-private': '{name} 已解析到本网格的私有地址，只有该网络内的客户端可以访问。',
  'dns.domain-missing': '{name} 还没有 DNS 记录。新记录通常几分钟内生效，但解析器可能需要一小时。',
  'dns.domain-other-record':
    'Shoal 管理 DNS 区域 {zone}，但 {name} 解析到 {addresses}。如果 DNS 服务商处有该名称的其他记录，请将其删除，因为 Shoal 不会替换它。要检查，请运行：shoal dns check {zone}',
  'dns.domain-managed':
    'Shoal 在 DNS 区域 {zone} 中管理 {name}，无需创建记录。该域名尚未解析到本网格。如果持续如此，请运行：shoal dns check {zone}',
  'dns.domain-elsewhere': '{name} 解析到 {addresses}，而不是本网格。请在 DNS 服务商处替换其记录。',
  'dns.domain-stale': '{name} 还解析到 {addresses}，因此部分访客无法到达本网格。请删除这些记录。',
  'dns.domain-stale-ipv6':
    '{name} 有指向 {addresses} 的 AAAA 记录，该地址不属于本网格。浏览器和 ACME 服务器会优先使用 IPv6。请删除该记录。',
  'dns.domain-maybe-router':
    '{name} 解析到 {addresses}，而主机只知道自己的私有地址。如果该地址将端口 80 和 443 转发到入口主机，则可以正常访问。',
  'dns.domain-cloudflare':
    '{name} 由 Cloudflare 代理，无法看到其记录指向何处。如果证书未能签发，请先将记录设为“仅 DNS”，直到签发完成。',
  'dns.domain-proxy': '{name} 解析到受信任的代理 {addresses}。',
  'dns.domain-lookup-failed':
    '本主机的解析器没有应答 {name}。请检查该域名的名称服务器，以及主机上的 /etc/resolv.conf。',
  'dns.note-cname': '对于 DNS 区域之外的名称，请创建目标为 {zone} 的 CNAME 记录。',
  'dns.note-bare-domain': 'example.com 这样的根域名不能使用 CNAME。请通过 Cloudflare 或 RFC 2136 将其添加为 DNS 区域。',
  'dns.note-domain-inside': '没有名称的路由以 APP-STACK.{domain} 提供服务。',
  'dns.note-domain-outside': '入口域名 {domain} 在此 DNS 区域之外。请创建记录“*.{domain}. CNAME {zone}.”',
  'dns.no-provider-records': '{zone} 由网格自己托管，在服务商处没有记录。请不带该选项删除它。',
  'dns.zone-problem': 'DNS 区域 {zone}：{problem}',
  'dns.name-invalid': '“{name}”不是域名。请使用 apps.example.com 这样的名称，且不含通配符。',
  'dns.zone-overlaps': '{zone} 与网格已有的 DNS 区域 {other} 重叠。请使用该 DNS 区域，或将其删除：shoal dns rm {other}',
  'dns.too-few-hosts':
    '一个 DNS 区域需要两台名称服务器，而合适的主机只有 {count} 台。名称服务器必须健康、未排空、不在 NAT 之后，且没有容器发布 53 端口。添加主机：shoal host add',
  'dns.too-few-named': '一个 DNS 区域至少需要两台名称服务器。请指定两台不同的主机。',
  'dns.host-not-found': '没有唯一匹配“{host}”的主机。列出主机：shoal host ls',
  'dns.host-behind-nat': '{host} 位于 NAT 之后，解析器无法访问它。请选择其他主机。',
  'dns.host-port-taken': '{host} 上有容器发布了 53 端口，查询会被它接收。请选择其他主机。',
  'dns.host-unsuitable': '{host} 没有 IP 地址或其网络服务未运行，不能作为名称服务器。请选择其他主机。',
  'dns.server-repeated': '{name} 出现了两次。每台名称服务器都需要各自的主机和名称。',
  'dns.server-name-used': '{name} 是某条路由或某个 DNS 区域的名称。请为名称服务器指定其他名称。',
  'dns.name-reserved': '{name} 是名称服务器的名称。请选择其他名称。',
  'dns.zone-not-owned':
    '{name} 位于所有团队共用的 DNS 区域 {zone} 中。网格管理员可以将此名称分配给该团队：shoal team transfer domain {name} {team}',
  'dns.wildcard-shared': '{name} 会覆盖其他团队的名称。请在自己的名称之下使用通配符。',
  'dns.parent-unknown':
    '未检查 {zone} 的委派，因为 {host} 找不到有响应的父区域服务器。请检查 {host} 的解析器，并允许发往 53 端口的 UDP 流量。',
  'dns.not-delegated':
    '{zone} 尚未委派给网格：{servers} 上没有它的 NS 记录。请创建此命令列出的记录：shoal dns check {zone}',
  'dns.record-missing': '{servers} 上缺少记录“{record}”。请创建它。',
  'dns.record-stale': '{servers} 上的记录“{record}”已过时。请删除它。',
  'dns.foreign-servers':
    '{zone} 委派给了 {names}，而不是网格。替换这些 NS 记录会使该 DNS 区域的其他记录（如 MX）全部失效。如果有这类记录，请改用子域名。',
  'dns.no-response':
    '名称服务器 {name}（{host}）在 {address} 上不响应 {from}。请在其防火墙中允许 UDP 和 TCP 53 端口，并确认其上的 shoal-network 服务正在运行。',
  'dns.not-authoritative':
    '{address} 上的服务器应为 {name}（{host}），但它不应答 {zone}。请检查 {host} 上是否有其他程序占用 53 端口。',
  'dns.server-removed':
    '名称服务器 {name}（{host}）已从网格中移除。选择替代主机并查看要更改的记录：shoal dns set {zone}',
  'dns.server-behind-nat': '名称服务器 {name}（{host}）位于 NAT 之后。选择替代主机：shoal dns set {zone}',
  'dns.server-down': '名称服务器 {name}（{host}）已离线。在它恢复之前，解析器会使用其他名称服务器。',
  'dns.too-few-alive':
    '{total} 台名称服务器中只有 {count} 台健康，全部不可用后其名称将无法解析。请启动 {hosts}，或选择其他主机：shoal dns set {zone} --name-server HOST',
  'dns.private-addresses':
    '{hosts} 使用私有地址，互联网上的解析器和访客无法访问。只有在所有入口主机都没有公网地址时，访客才会得到私有地址。如果主机有公网地址，请在其 /etc/shoal/env 中设置 SHOAL_PUBLIC_ADDRESS 并重启代理。',
};
