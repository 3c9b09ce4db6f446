import type { channels as english } from '../../../../protocol/messages/channels.ts';

export const channels: Record<keyof typeof english, string> = {
  'channels.invalid-url': '地址必须是有效的 http:// 或 https:// 地址',
  'channels.invalid-bot-token': 'Telegram 机器人令牌的格式为 123456:ABC-DEF，请从 BotFather 复制',
  'channels.ntfy-topic-required': 'ntfy 地址必须以主题结尾，例如 https://ntfy.sh/TOPIC',
  'channels.failed': '无法发送到通知渠道 {name}：{reason}',
  'channels.partly-delivered': '通知渠道 {name} 只送达了部分收件人：{reason}',
  'channels.address-refused': '{reason}（ADDRESS_NOT_ALLOWED）',
  'channels.unreachable': '无法连接 {host}（{code}），请检查地址和接收端',
  'channels.refused': '{host} 返回了 {response}，请检查地址、令牌或密钥以及接收端',
  'channels.throttled': '{host} 正在限制消息频率（{response}），请在 {wait} 后重试',
  'channels.team-mail-limit': '团队 {team} 已达到每小时 {max} 封邮件的上限，请在 {wait} 后重试',
  'channels.no-smtp': '尚未设置 SMTP 服务器，网格管理员可以用 `shoal setting set smtp` 设置',
  'channels.smtp-port-in-host': 'SMTP 主机必须是域名或地址，端口请单独填写',
  'channels.smtp-clear-text':
    '不使用 TLS 时密码会以明文发送，请使用 STARTTLS 或 TLS，或用 `shoal setting set smtp --allow-clear-text-login` 明确允许',
  'channels.smtp-unreachable':
    'SMTP 服务器 {server} 没有响应（{reason}），请检查主机、端口和防火墙。465 端口需要将加密方式设为 tls',
  'channels.smtp-certificate':
    'SMTP 服务器 {server} 的证书不受信任（{reason}），请使用证书中的名称，并用 `shoal setting set smtp --ca-file` 提供私有 CA',
  'channels.smtp-tls':
    '无法与 SMTP 服务器 {server} 建立 TLS（{reason}），请检查加密方式：587 端口通常用 starttls，465 端口用 tls',
  'channels.smtp-login': 'SMTP 服务器 {server} 未接受登录（{reason}），请检查用户名和密码',
  'channels.smtp-sender': 'SMTP 服务器 {server} 拒绝了发件人或邮件（{reason}），请检查发件地址',
  'channels.smtp-recipients': 'SMTP 服务器拒绝了 {recipients}（{reason}），请检查这些地址以及服务器是否允许向其转发',
  'channels.no-console-url': '控制台地址未知，请让代理监听 HTTPS，或用 `shoal user invite --url` 指定',
  'channels.console-url-for-admins': '只有网格管理员可以指定邮件中的控制台地址，请省略该项或自行发送链接',
  'channels.invitation-not-sent': '邀请未能发送到 {email}：{reason}',
  'channels.heartbeat-failed': '无法发送心跳：{reason}',
};
