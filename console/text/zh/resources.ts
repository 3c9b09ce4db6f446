import { nouns as englishNouns } from '../../../protocol/messages/nouns.ts';

/** The translation of the texts in each kind's declaration, by kind and English text. A test lists those that are missing or unused. */
export const zhResources: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  // Foundation and tenancy

  // Workloads and fleet

  // Images and storage

  // Traffic

  // Stacks and data

  // Inspection and health
  'log-forward': {
    'log forward': '日志转发',
    'Sends container logs to an external collector over syslog or HTTP. Each host forwards the lines that are written from now on, and queues up to 64 MiB of them on disk.':
      '通过 syslog 或 HTTP 把容器日志发送到外部收集端。每台主机转发此后写入的日志行，并在磁盘上最多缓冲 64 MiB。',
    'Lines that have not been sent yet are discarded.': '尚未发送的日志行将被丢弃。',
    Destination: '发往',
    'syslog+tls://HOST:6514, syslog+tcp://HOST:514, or an http(s) URL that receives JSON lines.':
      'syslog+tls://HOST:6514、syslog+tcp://HOST:514，或接收 JSON 行的 http(s) 地址。',
    Stack: '堆栈',
    'Forwards only the logs of this stack.': '只转发此堆栈的日志。',
    App: '应用',
    'Forwards only the logs of this app of the stack.': '只转发该堆栈中此应用的日志。',
    'HTTP header': 'HTTP 标头',
    'A header that carries a secret, such as Authorization.': '带密钥的标头，例如 Authorization。',
    'Header value': '标头的值',
    'Verify the TLS certificate': '验证 TLS 证书',
    'CA certificate': 'CA 证书',
    "In PEM format. It is trusted in addition to the hosts' CAs.": 'PEM 格式；在主机信任的机构之外额外信任。',
    State: '状态',
    'lines dropped': '有日志行被丢弃',
    lagging: '落后',
    unknown: '未知',
    connected: '已连接',
    idle: '空闲',
    Sent: '已发送',
    Dropped: '已丢弃',
    Queued: '已缓冲',
    'Status by host': '各主机情况',
    'Hosts that did not respond, and keep their unsent lines': '没有应答的主机（未发送的日志行保留在主机上）',
    Host: '主机',
    Error: '失败原因',
  },
  'notification-channel': {
    'notification channel': '通知渠道',
    'Sends a message when a host is lost, an app is down, a deploy, build, job, snapshot or backup fails, or a certificate is about to expire.':
      '在主机失联、应用不可用、部署、构建、任务、快照或备份失败，或证书即将过期时发送消息。',
    'Shoal stops sending notifications to this channel.': 'Shoal 将不再向此渠道发送通知。',
    Format: '格式',
    'It follows from the recipients, the chat id or a well-known URL.': '可根据收件人、聊天 ID 或常见地址自动确定。',
    'E-mail': '电子邮件',
    DingTalk: '钉钉',
    Feishu: '飞书',
    'Webhook URL': 'Webhook 地址',
    'For ntfy, it ends with the topic.': '对于 ntfy，地址以主题结尾。',
    Recipients: '收件人',
    'Chat id': '聊天 ID',
    'A number, or @name of a public channel. Add the bot to the chat first.':
      '数字，或公开频道的 @名称。请先将机器人加入聊天。',
    'Topic id': '话题 ID',
    'Your own Bot API server': '自建 Bot API 服务器',
    'Bot token': '机器人令牌',
    'Access token': '访问令牌',
    'Priority of alerts': '告警优先级',
    'From 1 to 5.': '1 到 5。',
    'Signing secret': '签名密钥',
    To: '发往',
    Queued: '未送达',
    Problem: '问题',
    'Send test': '发送测试',
    'Send a test notification.': '发送一条测试通知。',
  },
  smtp: {
    'SMTP server': 'SMTP 服务器',
    'Sends the e-mails of notification channels and invitations.': '发送通知渠道和邀请的邮件。',
    'All e-mail channels fail until you set another SMTP server.':
      '在设置新的 SMTP 服务器之前，所有邮件渠道都会发送失败。',
    Host: '主机',
    Encryption: '加密方式',
    None: '不加密',
    Port: '端口',
    'It follows from the encryption: 587, 465 or 25.': '由加密方式决定：587、465 或 25。',
    'Sender address': '发件地址',
    'User name': '用户名',
    'Leave it out if the server needs no login.': '如果服务器不需要登录，请留空。',
    Password: '密码',
    'Send the password in clear text': '以明文发送密码',
    'Private CA': '私有 CA',
    'Its certificate in PEM format.': 'PEM 格式的证书。',
    'Send test': '发送测试',
    'Send a test e-mail.': '发送一封测试邮件。',
    'Send to': '发送到',
  },
  heartbeat: {
    heartbeat: '心跳',
    'Lets an outside monitor notice the loss of the whole mesh. A mesh that is down cannot send alerts, so it requests the URL of a monitor such as Healthchecks.io or Uptime Kuma at each interval.':
      '让外部监控服务发现整个网格的故障。网格宕机时无法发送告警，因此它会定期请求 Healthchecks.io 或 Uptime Kuma 等监控服务的地址。',
    'The monitor will report the mesh as down, unless you pause it.': '除非暂停监控，否则监控服务会报告网格已宕机。',
    "Monitor's URL": '监控服务的地址',
    Interval: '间隔',
    'From 10s to 1h. Give the monitor a grace period of at least 2 minutes.':
      '10s 到 1h。请为监控服务设置至少 2 分钟的宽限期。',
    Host: '主机',
    'Send test': '发送测试',
    'Send one heartbeat now.': '立即发送一次心跳。',
  },
};

/** The translation of each kind's noun, for the messages of the API. */
export const nouns = Object.fromEntries(
  Object.entries(englishNouns).map(([code, noun]) => [code, zhResources[code.replace('nouns.', '')]?.[noun] ?? noun]),
) as Record<keyof typeof englishNouns, string>;
