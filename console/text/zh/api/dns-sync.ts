import type { dnsSync as english } from '../../../../protocol/messages/dns-sync.ts';

export const dnsSync: Record<keyof typeof english, string> = {
  'dns-sync.server-invalid': 'RFC 2136 需要主服务器，格式为 HOST、HOST:PORT 或 [IPV6]:PORT。',
  'dns-sync.secret-invalid': 'TSIG 密钥值必须是 base64。请只提供密钥值，而不是整个密钥文件。',
  'dns-sync.no-majority':
    '当一半或更多的主机无法连接时，DNS 服务商处的记录不会改变。请启动这些主机。若主机已永久丢失，可将其移除（其卷将丢失）：shoal host rm HOST',
  'dns-sync.no-addresses': '没有入口主机具有可供访问者使用的地址，因此记录保持不变。请检查主机：shoal route hosts',
  'dns-sync.conflict':
    '{name} 已有记录“{type} {value}”。它不是 Shoal 创建的，Shoal 不会修改它。请在 DNS 服务商处删除它，以便 Shoal 管理此域名。',
  'dns-sync.other-mesh':
    '{name} 的记录属于网格 {mesh}。如果本网格取代了该网格，请运行：shoal dns set {zone} --take-over {mesh}',
  'dns-sync.delegated':
    '{name} 由其他域名服务器应答，因为 {delegation} 有 NS 记录。请删除这些记录，或将 {delegation} 添加为单独的 DNS 区域。',
  'dns-sync.name-refused': '{name} 的记录未被修改。{reason}',
  'dns-sync.more-problems': '另有 {count} 个域名存在问题。',
  'dns-sync.unreachable': '无法连接 {server}（{reason}）。请检查服务器和网络。',
  'dns-sync.invalid-response': '{server} 没有返回完整且有效的记录列表，因此 Shoal 未作任何修改。',
  'dns-sync.transfer-refused':
    '{server} 拒绝传送 DNS 区域 {zone}。请检查密钥的名称（{keyName}）、算法和密钥值，并允许该密钥传送和更新此 DNS 区域。',
  'dns-sync.update-refused': '{server} 拒绝了更新（{reason}）。请检查密钥 {keyName} 的更新权限。',
  'dns-sync.program-missing':
    '此主机未安装 {program}。请重新运行安装程序，或安装 bind9-dnsutils 软件包（dnf 中为 bind-utils）。',
  'dns-sync.rate-limited': '{server} 收到的请求过多。Shoal 将按其要求等待。',
  'dns-sync.change-refused': 'Cloudflare 拒绝了修改（{reason}）。',
  'dns-sync.token-refused':
    'Cloudflare 拒绝了 API 令牌（{reason}）。令牌需要此 DNS 区域的 Zone Read 和 DNS Edit 权限。',
  'dns-sync.zone-unknown': '此 API 令牌无权访问任何包含 {zone} 的 Cloudflare 区域。请检查名称和令牌的 DNS 区域范围。',
};
