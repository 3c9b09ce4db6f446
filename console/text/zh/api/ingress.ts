import type { ingress as english } from '../../../../protocol/messages/ingress.ts';

export const ingress: Record<keyof typeof english, string> = {
  'ingress.syntax-invalid':
    '“{text}”不是有效的路由。请写成 PORT、NAME:PORT、NAME/PATH:PORT、tcp/HOST_PORT:PORT 或 udp/HOST_PORT:PORT，其中 PORT 是容器端口。',
  'ingress.syntax-port': '路由“{text}”的端口无效。请使用 1 到 65535 之间的数字。',
  'ingress.setting-size': '“{text}”不是有效的大小。请使用 100m 这样的值，或用 none 表示不限制。',
  'ingress.setting-duration': '“{text}”不是有效的时长。请使用 30s、5m 或 1h30m 这样的值。',
  'ingress.setting-integer': '“{text}”不是 {min} 到 {max} 之间的整数。',
  'ingress.setting-fallback': '“{text}”不是有效的回退目标。请写成 APP:PORT（同堆栈的应用）或 none。',
  'ingress.setting-two-fallbacks': '回退目标只能是应用或固定响应之一。请删除其中一个。',
  'ingress.setting-boolean': '请使用 true 或 false。',
  'ingress.setting-unknown': '未知的设置。可用的设置有 {fields*、}。',
  'ingress.setting-route-missing': '缺少“route”字段。请添加该字段，例如“route: shop.example.com:8080”。',
  'ingress.http-only': 'TCP 和 UDP 路由不支持“{field}”。请删除该项，或改用 HTTP 路由。',
  'ingress.tls-only': '只有 TLS 路由可以发送 PROXY 协议。请使用 tls/shop.example.com:443 这样的路由。',
  'ingress.tls-needs-name': 'TLS 路由需要主机名，例如 tls/shop.example.com:443。',
  'ingress.tls-name-shared':
    'TLS 路由会接管 {name} 的全部 HTTPS 流量，因此该名称的路由只能属于一个应用。请先删除 {app} 的路由 {route}：shoal route rm {id}',
  'ingress.proxy-ports-need-trust':
    'PROXY 协议只接受来自可信代理的连接，但目前没有可信代理。请用 shoal setting set ingress --trusted-proxy CIDR 指定。',
  'ingress.proxy-port-taken': '端口 {port} 已被某条路由或 PROXY 协议使用。请选择其他端口。',
  'ingress.not-on-internal': '内部路由通过应用名称访问，因此不支持“{field}”。请只指定端口，例如 8080。',
  'ingress.http-port':
    'HTTP 路由不能指定主机端口。请使用 {targetPort} 自动分配端口，或使用 tcp/{port}:{targetPort} 指定固定端口。',
  'ingress.name-invalid':
    '“{name}”不是有效的域名。请使用字母、数字、连字符和点，例如 shop.example.com 或 *.example.com。',
  'ingress.selector-invalid':
    '“{rule}”不是有效的规则。请使用 zone==a、zone!=a、zone in (a,b) 或 cores>=16 这样的规则。',
  'ingress.no-host-selected': '没有主机匹配选择器，因此不提供任何公开的 HTTP 路由。',
  'ingress.public-port-tls':
    '{app} 的路由 {route} 透传 TLS，因此无法通过公开 HTTP 端口 {port} 访问。请改为添加 HTTP 路由。',
  'ingress.public-port-team-only':
    '{app} 的路由 {route} 仅限团队成员访问。登录需要 HTTPS，因此无法通过公开 HTTP 端口 {port} 访问。请移除该规则。',
  'ingress.public-port-redirect':
    '{app} 的路由 {route} 会重定向到 HTTPS，因此无法通过公开 HTTP 端口 {port} 访问。请关闭其重定向。',
  'ingress.domain-invalid': '“{domain}”不是有效的域名。请使用不含通配符的名称，例如 apps.example.com。',
  'ingress.domain-conflict': '使用此域名后，路由 {ids* 和 } 都会提供 {name}。请先删除其中一个：shoal route rm ID',
  'ingress.path-needs-name': '带路径的路由需要域名，例如 shop.example.com/api:8080。',
  'ingress.default-with-path': '默认路由处理所有路径，因此不能指定路径。请删除路径。',
  'ingress.path-invalid': '“{path}”不是有效的路径前缀。各段只能包含字母、数字和 . _ ~ @ -，例如 /api/v1。',
  'ingress.port-ssh': '端口 22 保留给主机的 SSH。请选择其他主机端口，例如 tcp/2222:22。',
  'ingress.port-http':
    '端口 {port} 保留给 HTTP 路由。请添加带域名的路由（例如 shop.example.com:8080），或选择其他主机端口。',
  'ingress.port-shoal': 'Shoal 自身使用端口 {port}。请选择其他主机端口。',
  'ingress.port-used':
    '端口 {port} 已在 {host} 上被占用，而路由需要在每台主机上使用它。请选择其他主机端口，或停止占用它的程序或容器。',
  'ingress.port-published': '端口 {port} 不能同时用于发布和路由。请删除发布的端口：路由不需要它。',
  'ingress.no-free-port': '{first} 到 {last} 的端口已全部占用。请为路由指定域名，或删除不再需要的路由。',
  'ingress.too-many-routes': '一个网格最多可有 {max} 条路由，每个应用最多 {perApp} 条。请删除不再需要的路由。',
  'ingress.route-repeated': '路由 {route} 的地址出现了两次。请删除其中一个。',
  'ingress.app-without-network': '{app} 的网络模式为 none，路由无法访问它。请先为其配置网络并部署。',
  'ingress.fallback-not-found': '后备应用 {stack}/{app} 不存在。请先部署它。它必须与路由属于同一个堆栈。',
  'ingress.address-taken': '{what} 已属于 {app} 的路由 {route}。请选择其他地址，或删除该路由：shoal route rm {id}',
  'ingress.default-taken': '{app} 的路由 {route} 已是默认路由。如需更改：shoal route add {app} {route} --no-default',
  'ingress.route-not-found': '{app} 没有路由 {route}。查看其路由：shoal route ls {app}',
  'ingress.route-set': '设置 {app} 的路由 {route}',
  'ingress.route-deleted': '删除 {app} 的路由 {route}',
  'ingress.conflict-lost': '{app} 的路由 {route} 与更早的路由冲突，以更早的为准。{reason}',
  'ingress.conflict-moved': '{what} 被分配了两次。另一个应用在先，因此 {app} 的路由 {route} 获得了新的 URL',
  'ingress.ports-taken':
    '{host} 上的端口 {ports} 已被其他程序占用。请停止该程序，或排除此主机：shoal setting set ingress --selector LABEL==VALUE',
  'ingress.probe-open': '{from} 可以通过 {address} 的 TCP 端口 {ports} 访问 {host} 的路由',
  'ingress.probe-blocked':
    "{from} 无法通过 {address} 的 TCP 端口 {ports} 访问 {host} 的路由。请在云防火墙和 {host} 上放行，例如运行 'ufw allow {port}/tcp' 或 'firewall-cmd --add-port={port}/tcp'（再加上 --permanent 运行一次）。如果是有意限制访问，请同时放行其他主机",
  'ingress.probe-partial': '未从其他主机检查 {host} 的全部路由端口：跳过了 {count} 个',
  'ingress.probe-alone': '没有其他可达的主机，因此未检查 {host} 的防火墙。请从另一台机器尝试连接 TCP 端口 {ports}',
  'ingress.probe-no-response':
    '所询问的主机没有响应，因此未检查 {host} 的防火墙。请从另一台机器尝试连接 TCP 端口 {ports}',
  'ingress.probe-ipv4-only': 'TCP 和 UDP 路由仅支持 IPv4，但 {host} 公布的是 IPv6 地址。请连接该主机的 IPv4 地址',
  'ingress.proxy-failed': '{host} 无法更新其 HTTP 路由。{reason}',
  'ingress.route-skipped': '{host} 上的代理无法加载 {app} 的路由 {route}，该路由将返回 503：{reason}',
  'ingress.endpoint-skipped': '{host} 上的代理跳过了 {app} 的路由 {route} 中位于 {address} 的副本：{reason}',
  'ingress.certificate-skipped':
    '{host} 上的代理无法使用 {name} 的证书，已改用次优证书：{reason}。请更换该证书：shoal cert ls',
  'ingress.recovered': '{host} 已恢复提供所有路由',
  'ingress.breaker-opened': '{host} 上 {address} 的熔断器已打开（{app} 的路由 {route}）',
  'ingress.breaker-half-open': '{host} 上 {address} 的熔断器已半开（{app} 的路由 {route}）',
  'ingress.breaker-closed': '{host} 上 {address} 的熔断器已关闭（{app} 的路由 {route}）',
};
