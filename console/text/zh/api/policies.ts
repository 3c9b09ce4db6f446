import type { policies as english } from '../../../../protocol/messages/policies.ts';

export const policies: Record<keyof typeof english, string> = {
  'policies.path-outside': '该路由只提供 {prefix}，因此不会有路径为 {path} 的请求。请填写 URL 中的完整路径。',
  'policies.path-repeated': '{path} 有两条策略。请将它们合并为一条。',
  'policies.too-large': '一条路由的策略最多占用 {limitKib} KiB。请缩短其中的列表、标头或页面。',
  'policies.range-invalid': '“{text}”不是地址或地址段。请使用 192.0.2.7、10.0.0.0/8 或 2001:db8::/32 这样的值。',
  'policies.user-repeated': '用户 {name} 出现了两次。请删除其中一个。',
  'policies.password-required': '用户 {name} 在此路由上还没有密码。请提供密码或其哈希。',
  'policies.password-and-hash': '用户 {name} 同时有密码和哈希。请删除其中一个。',
  'policies.password-invalid': '{name} 的密码超过 {max} 字节或包含 NUL 字符。请换一个。',
  'policies.too-many-passwords': '一个请求最多设置 {max} 个密码。其余请提供 `htpasswd -nB` 生成的哈希。',
  'policies.hash-invalid':
    '不支持 {name} 的密码哈希。请使用成本不超过 {cost} 的 bcrypt，例如 `htpasswd -nB {name}` 的输出。在 Compose 文件中，请把每个 $ 写成 $$。',
  'policies.header-reserved': '标头 {name} 由代理管理，策略不能设置它。请将其删除。',
  'policies.header-hidden': '标头 {name} 的值是隐藏值的占位符。请填写真实的值。',
  'policies.redirect-invalid':
    '“{to}”不是重定向目标。请使用 URL、主机名或路径，例如 https://example.com、example.com 或 /new。',
  'policies.redirect-loop': '重定向到 {to} 会形成循环。请选择该策略路径之外的目标。',
  'policies.redirect-https':
    '重定向到 {to} 会形成循环。要重定向到 HTTPS，请在路由上设置 redirectHttps，或使用 shoal route add --redirect-https',
  'policies.team-needs-name':
    '团队登录需要带主机名的路由，因为其 Cookie 只对一个名称有效。请使用 shop.example.com:8080 这样的路由。',
  'policies.auth-app-not-found': '此路由所属的团队中不存在认证应用 {stack}/{app}。请先部署它。',
  'policies.client-hidden':
    '{app} 以主机网络模式运行，因此经其他主机上的路由 {route} 访问时，它看到的是私有地址而不是客户端的地址；请不要让它信任私有地址，或关闭主机网络模式。',
  'policies.bypassed': '路由 {route} 的访问策略可被绕过：{way}无需经过该策略即可到达 {app} 的端口 {port}；{advice}',
  'policies.close-with': '要关闭该入口，请运行 {command}',
  'policies.close-by-hand': '请删除该入口，或同样对其加以保护。',
  'policies.nothing-to-close': '路由 {route} 没有可被绕过的访问规则。请先为其设置一条，例如密码。',
  'policies.cannot-close': '路由 {route} 的策略过多，无法再添加这些规则。请删除该路由或它的部分策略。',
  'policies.name-not-served':
    '{app} 的自动域名未提供服务，因为路由 {first} 和 {second} 对该端口的访问规则不同。请为它们设置相同的规则，或为此路由设置自己的访问规则，或删除此路由。',
  'policies.own-address-rule':
    '{app} 的 Compose 文件含有关于客户端地址的规则，而路由 {route} 会隐藏这些地址，请为路由添加允许列表，或读取 X-Forwarded-For 并将 x-shoal.checkAccessRules 设为 false。',
  'policies.own-proxy-rule':
    '{app} 的 Compose 文件中有一条访问规则，而路由 {route} 不会应用它；请为该路由设置访问策略，或将 x-shoal.checkAccessRules 设为 false。',
  'policies.trusts-everyone':
    '受信任的代理网段 {range} 过大，访问者可以冒充任意地址，从而绕过路由的地址列表和速率限制；网格管理员应使用 shoal setting set ingress --trusted-proxy 只列出负载均衡器。',
  'policies.trusts-containers':
    '受信任的代理网段 {range} 包含容器发起连接所用的地址，因此容器可以冒充任意地址，从而绕过路由的地址列表和速率限制；网格管理员应使用 shoal setting set ingress --trusted-proxy 只列出负载均衡器。',
  'policies.way-macvlan': 'macvlan 网络 {name} ',
  'policies.way-route': '路由 {route} ',
  'policies.way-published': '已发布的端口 {port} ',
  'policies.way-host-network': '主机网络',
  'policies.no-sign-in': '{host} 未使用团队登录。请重新打开该页面。',
  'policies.not-in-team': '{user} 不是 {host} 所属团队的成员。请让该团队的管理员添加你。',
};
