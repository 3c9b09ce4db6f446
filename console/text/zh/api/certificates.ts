import type { certificates as english } from '../../../../protocol/messages/certificates.ts';

export const certificates: Record<keyof typeof english, string> = {
  // Timeline events
  'certificates.weak-signature': '其中一张证书使用 {algorithm} 签名',
  'certificates.not-loadable':
    '代理无法加载此证书链：{reason}。签名须使用 SHA-256 或更强的算法，RSA 密钥至少为 2,048 位。请向 CA 申请新的证书链。',
  'certificates.uploaded': '已上传证书 {name}',
  'certificates.deleted': '已删除证书 {name}',
  'certificates.acme-retried': '重试失败的 ACME 申请',
  'certificates.authority-created': '已创建网格的证书颁发机构',
  'certificates.authority-renewed': '网格的证书颁发机构已续期至 {notAfter}。密钥未变，因此客户端仍然信任它',
  'certificates.authority-conflict':
    '网络分区的两侧各创建了一个证书颁发机构。较早的 {winner} 取代了 {losers}。如果导出过较新的那个，请重新运行 `shoal cert ca`',
  'certificates.issued': '{issuer} 已为 {name} 签发证书，有效期至 {notAfter}',
  'certificates.order-failed': '为 {name} 申请证书失败，将于 {nextAttemptAt} 重试。{reason}',
  // Requests
  'certificates.not-found': '证书“{name}”不存在。',
  'certificates.upload-not-found': '没有名为“{name}”的已上传证书。自动证书会在其路由移除后自动删除。',
  'certificates.too-many-uploads': '网格中已上传的证书已达上限（{max} 个）。请先删除一个。',
  'certificates.not-ready': '此成员尚未同步证书。请几秒后重试。',
  // Validation of a certificate and its key
  'certificates.invalid': '无法使用该证书。',
  'certificates.not-a-certificate': '应为一个或多个 PEM 格式的证书',
  'certificates.not-a-key': '应为不带密码的 PEM 格式私钥',
  'certificates.key-unsupported': '私钥必须是 {min} 至 {max} 位的 RSA，或使用 P-256、P-384、P-521 的 ECDSA',
  'certificates.key-mismatch': '私钥与证书链中的第一个证书不匹配',
  'certificates.no-names': '证书的主题备用名称（SAN）扩展中没有 DNS 名称',
  'certificates.too-many-names': '证书包含的名称超过 {max} 个',
  'certificates.expired': '证书在 {notAfter} 之后无效',
  'certificates.not-yet-valid': '证书在 {notBefore} 之前无效',
  // The last error of an ACME order
  'certificates.acme-unreachable': '无法连接 ACME 服务器 {directory}：{reason}',
  'certificates.acme-timeout': 'ACME 服务器 {directory} 未能按时完成订单。',
  'certificates.acme-refused': 'ACME 服务器拒绝了订单：{reason}',
  'certificates.acme-unusable': 'ACME 服务器返回了无法使用的证书：{reason}。',
  'certificates.acme-wrong-name': 'ACME 服务器返回了其他名称的证书：{names}。',
  'certificates.challenge-not-offered': 'ACME 服务器不提供 {challengeType} 验证。',
  'certificates.caa-forbids': 'CAA 记录禁止此 CA 为 {name} 签发证书。请在该记录中允许此 CA。服务器报告：{reason}',
  'certificates.dns-challenge-failed':
    'ACME 服务器无法验证 {name} 的 TXT 记录。请检查其 DNS 区域是否已委派，以及名称服务器的 53 端口是否开放。服务器报告：{reason}',
  'certificates.provider-failed': 'DNS 提供商未在 {dnsZone} 中发布验证记录。{reason}',
  'certificates.provider-not-updated': '没有成员更新该 DNS 区域。更新需要多数主机可达。',
  'certificates.not-propagated': '以下名称服务器未返回 TXT 记录 {record}：{servers}。',
  'certificates.two-reasons': '{first} 另外：{second}',
  'certificates.challenge-failed':
    'ACME 服务器无法验证 {name}。请检查该名称是否解析到入口主机，以及 80 端口是否开放。服务器报告：{reason}',
  // Why a name has no trusted certificate
  'certificates.uses-mesh-ca': '证书来自网格的 CA，浏览器默认不信任。{reason}',
  'certificates.order-pending': '正在申请受信任的证书，通常不到一分钟。如果失败，`shoal route ls` 会显示错误。',
  'certificates.renewal-failed': '证书将于 {notAfter} 过期，且续期失败。{reason}',
  'certificates.acme-needed': '如需受信任的证书，请运行 `shoal setting set acme --email ADDRESS`。',
  'certificates.private-name':
    '公共 CA 不为私有或保留域名签发证书。请使用公网域名，或让客户端信任 `shoal cert ca` 的输出。',
  'certificates.wildcard-needs-dns-zone':
    '受信任的通配符证书需要一个 Shoal 可写入的 DNS 区域。请用 `shoal dns set {domain}` 添加。',
  'certificates.wildcard-needs-cname':
    '受信任的通配符证书需要一个 Shoal 可写入的 DNS 区域。请为 {domain} 添加 DNS 区域，或确认 _acme-challenge.{domain} 是指向 _acme-challenge.{dnsZone} 的 CNAME。',
};
