import { nouns as englishNouns } from '../../../protocol/messages/nouns.ts';

/** The translation of the texts in each kind's declaration, by kind and English text. A test lists those that are missing or unused. */
export const zhResources: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  // Foundation and tenancy
  oidc: {
    'single sign-on provider': '单点登录提供方',
    "Lets users sign in through OpenID Connect. At the provider, register the console's URL with a trailing slash as a redirect URI.":
      '让用户通过 OpenID Connect 登录。请在提供方把控制台地址（末尾带斜杠）注册为重定向 URI。',
    'Users of the provider can no longer sign in. Their accounts, sessions and tokens remain.':
      '该提供方的用户将无法再登录。其账户、会话和令牌会保留。',
    'Issuer URL': '签发方 URL',
    'Client ID': '客户端 ID',
    'Client secret': '客户端密钥',
    'Allowed e-mail domains': '允许的邮箱域名',
    'Users need a verified address in one of them. * admits every user of the provider.':
      '用户需要有属于其中一个域名的已验证邮箱。* 表示允许该提供方的所有用户。',
  },
  'sign-in-policy': {
    'sign-in policy': '登录策略',
    'Says what the mesh requires of users who sign in. A change also applies to existing sessions.':
      '规定网格对登录用户的要求。更改也适用于现有会话。',
    'A second factor becomes optional, and a single sign-on has no time limit.':
      '两步验证变为可选，单点登录不再有时限。',
    'Require a second factor': '要求两步验证',
    'Users with a password, including you, must set one up before they continue. Tokens, robots and SSH keys keep working.':
      '使用密码的用户（包括你）必须先完成设置才能继续。令牌、机器人和 SSH 密钥不受影响。',
    'Time limit of a single sign-on': '单点登录的时限',
    'After this time, sessions end, and personal tokens and SSH keys stop working until their user signs in again.':
      '超过此时限后，会话结束，个人令牌和 SSH 密钥暂停使用，直到用户重新登录。',
  },
  audit: {
    'audit retention': '审计保留期限',
    'Says how long the audit log keeps its entries.': '规定审计日志保留记录的时长。',
    'Entries that are older than 90 days are permanently deleted.': '早于 90 天的记录将被永久删除。',
    'Days to keep entries': '记录保留天数',
    'Every host permanently deletes older entries within an hour.': '每台主机会在一小时内永久删除更早的记录。',
  },
  prices: {
    'price list': '价目表',
    'Gives the usage reports of teams a cost. Prices also apply to past months.':
      '为团队的用量报告计算费用。价格也适用于过去的月份。',
    'Usage reports then show a cost only for hosts that have a price of their own.':
      '之后用量报告只显示自带价格的主机的费用。',
    Currency: '货币',
    'An ISO 4217 code, such as EUR.': 'ISO 4217 代码，例如 EUR。',
    'Memory, per GiB-hour': '内存，每 GiB·小时',
    'CPU, per core-hour': 'CPU，每核·小时',
    'Images, per GiB-day': '镜像，每 GiB·天',
  },

  // Workloads and fleet
  'stack-defaults': {
    'defaults for stacks': '堆栈的全局默认值',
    'Sets the defaults of all stacks that have none of their own. Existing versions are not affected.':
      '适用于所有未自行设置默认值的堆栈。已有版本不受影响。',
    'New versions without memory settings reserve 64 MiB again.': '未设置内存的新版本将恢复为预留 64 MiB。',
    'Memory reservation': '内存预留',
    'It applies to versions without memory settings.': '适用于未设置内存的版本。',
  },
  'release-key': {
    'release key': '发行密钥',
    'Pins the key that releases of Shoal must be signed with. Without it, Shoal cannot verify who built a release.':
      '固定 Shoal 发行版必须使用的签名密钥。未固定时，Shoal 无法验证发行版的来源。',
    'The mesh will accept any release.': '网格将接受任何发行版。',
    'Public key': '公钥',
    'The line of a minisign public key that starts with RW. It has 56 characters.':
      'minisign 公钥中以 RW 开头的那一行，共 56 个字符。',
  },
  'reboot-window': {
    'reboot window': '重启窗口',
    'Reboots the hosts that need it in a weekly window, one at a time. To list the apps that will be down, run: shoal host reboot --all --dry-run':
      '在每周的窗口内逐台重启需要重启的主机。列出将会中断的应用：shoal host reboot --all --dry-run',
    'Hosts are no longer rebooted automatically. A run that has started continues.':
      '主机将不再自动重启。已开始的重启会继续。',
    Day: '星期',
    Sunday: '周日',
    Monday: '周一',
    Tuesday: '周二',
    Wednesday: '周三',
    Thursday: '周四',
    Friday: '周五',
    Saturday: '周六',
    'Time (HH:MM)': '时间（HH:MM）',
    'Time zone': '时区',
    'For example, Europe/Berlin.': '例如 Asia/Shanghai。',
    Duration: '时长',
    'No further host is started after this time.': '超过此时长后不再开始重启其他主机。',
    'Upgrade packages with apt': '使用 apt 升级软件包',
    'Move volumes, instead of letting their replicas wait': '迁移卷，而不是让其副本等待',
    'Drain timeout': '排空时限',
    'How long to wait for containers to move and jobs to end.': '等待容器迁移和任务结束的时长。',
    'Boot timeout': '启动时限',
    'How long a host may take to return, and then to be healthy.': '主机恢复以及随后变为健康的时限。',
    Opens: '开启时间',
    'Open since': '已开启，始于',
  },
  'machine-pool': {
    'machine pool': '机器池',
    'Creates cloud machines when replicas fit on no host, and deletes them when they are no longer needed. They join as workers. New settings and credentials are first tried with the provider.':
      '当副本在任何主机上都放不下时创建云主机，并在不再需要时将其删除。它们以工作主机的身份加入。新的设置和凭据会先向云服务商验证。',
    'Its machines are drained and deleted first. A machine with a volume, a job or replicas that fit nowhere else stays.':
      '会先排空并删除其机器。带有卷、任务或无处可去的副本的机器会保留。',
    Name: '名称',
    Driver: '驱动',
    'aws, hcloud, openstack, or a file in /etc/shoal/pool-drivers.':
      'aws、hcloud、openstack，或 /etc/shoal/pool-drivers 中的文件。',
    Settings: '设置',
    "The driver's settings, such as image or location.": '驱动的设置，例如 image 或 location。',
    Credentials: '凭据',
    "The driver's environment variables, such as HCLOUD_TOKEN.": '驱动的环境变量，例如 HCLOUD_TOKEN。',
    'Minimum machines': '最少机器数',
    'Maximum machines': '最多机器数',
    Memory: '内存',
    'Of one machine, as its kernel reports it.': '每台机器的内存，以其内核报告的为准。',
    Cores: '核数',
    'Of one machine.': '每台机器的核数。',
    Architecture: '架构',
    'Labels of new machines': '新机器的标签',
    'Zone of new machines': '新机器的可用区',
    'Cluster of new machines': '新机器的集群',
    'Price per hour': '每小时价格',
    'Of one machine. The usage report divides it between the replicas.': '每台机器的价格。用量报告会把它分摊给各副本。',
    'Delete an unneeded machine after': '机器闲置多久后删除',
    'Time for a new machine to join': '新机器的加入时限',
    State: '状态',
    ready: '就绪',
    unhealthy: '异常',
    booting: '启动中',
    joined: '已加入',
    draining: '排空中',
    deleting: '删除中',
    Problems: '问题',
    Problem: '问题',
    Machines: '机器',
    Machine: '机器',
    Phase: '阶段',
    Since: '起始时间',
    "Provider's ID": '云服务商 ID',
    'Kept for': '保留原因',
  },

  // Images and storage
  upstream: {
    upstream: '上游仓库',
    'Sets the address and the login of an upstream registry. Other registries are accessed anonymously over HTTPS, at their host name.':
      '设置上游镜像仓库的地址和登录凭据。其他镜像仓库按其主机名通过 HTTPS 匿名访问。',
    'Its URL and login are deleted. Images that were already pulled are kept.':
      '将删除其地址和凭据，已拉取的镜像保留。',
    Registry: '仓库',
    URL: '地址',
    'Without it, the registry is reached over HTTPS, at its host name.': '默认按其主机名通过 HTTPS 访问。',
    'User name': '用户名',
    'Password or token': '密码或令牌',
    Shared: '共享',
    'Lets teams without a login of their own pull with that of the mesh admins.':
      '允许没有自己凭据的团队使用网格管理员的凭据拉取。',
  },
  'image-limits': {
    'bandwidth limits for images': '镜像带宽限制',
    'Limits the bandwidth that each host uses for image transfers. A rate that is not set is unlimited. Changes apply immediately, also to running transfers.':
      '限制每台主机用于镜像传输的带宽。未设置的速率不受限制。更改立即生效，也适用于正在进行的传输。',
    'Image transfers can then use all bandwidth.': '之后镜像传输可以使用全部带宽。',
    'Upload to other hosts': '上传到其他主机',
    'Download from other hosts': '从其他主机下载',
    'Download from upstream registries': '从上游镜像仓库下载',
  },
  'default-backups': {
    'default backups': '默认备份',
    'Backs up each stack with volumes daily and before a release command, unless it has its own schedule.':
      '每天以及在发布命令之前备份每个带卷的堆栈，除非它有自己的计划。',
    'Default backups are turned on, with the default disk budget.': '默认备份将开启，并使用默认磁盘预算。',
    Enabled: '启用',
    'Disk budget (%)': '磁盘预算（%）',
    "The part of each host's disk that default backups may use, as long as enough stays free.":
      '在保留足够可用空间的前提下，默认备份可占用每台主机磁盘的比例。',
  },
  'image-cleanup': {
    'image clean-up': '镜像清理',
    'Deletes the images that stacks have built for themselves, once no deploy, app version or build uses them. Images that users push are never deleted by this.':
      '当堆栈为自己构建的镜像不再被任何部署、应用版本或构建使用时，将其删除。用户推送的镜像不会因此被删除。',
    'The unused images of stacks are deleted again.': '之后将再次删除堆栈未使用的镜像。',
    'Keep unused images': '保留未使用的镜像',
  },
  'image-bucket': {
    'image bucket': '镜像存储桶',
    'Also stores pushed images in an S3 bucket. Hosts may then evict the images that no app version uses. If you change the bucket, its images are copied to the new one. Keep the old bucket and its key until "shoal image df" no longer lists it.':
      '把推送的镜像同时存入 S3 存储桶。之后主机可以清除未被任何应用版本使用的镜像。更换存储桶时，镜像会复制到新的存储桶。在“shoal image df”不再列出旧存储桶之前，请保留它及其密钥。',
    'All images are copied back to the hosts, which need space for them. No object is deleted. Keep the bucket and its key until "shoal image df" no longer lists it.':
      '所有镜像会复制回主机，主机需要有足够的空间。不会删除任何对象。在“shoal image df”不再列出该存储桶之前，请保留它及其密钥。',
    Endpoint: '端点',
    'The URL of the S3 server, without a path.': 'S3 服务器的地址，不含路径。',
    Bucket: '存储桶',
    'The name of an existing bucket.': '现有存储桶的名称。',
    Region: '区域',
    Prefix: '前缀',
    'Objects are stored under PREFIX/MESH-ID/.': '对象存储在 PREFIX/MESH-ID/ 之下。',
    'Bucket in the host name': '存储桶名称放在主机名中',
    'Some providers require this, and call it virtual-hosted style.': '部分服务商要求如此，并称之为虚拟主机方式。',
    'Access key ID': '访问密钥 ID',
    'The key is checked first. It must be allowed to list, read, write and delete objects.':
      '会先检查密钥。它必须可以列出、读取、写入和删除对象。',
    'Secret key': '私有密钥',
  },
  'volume-plugin': {
    'volume plugin': '卷插件',
    'Allows a Docker volume plugin, which gives replicas on several hosts the same files. Install it on the hosts yourself.':
      '允许使用一个 Docker 卷插件，它让多台主机上的副本使用相同的文件。请自行在主机上安装。',
    'New volumes can no longer use it. It stays installed on the hosts.': '新卷将无法再使用它。它仍安装在主机上。',
    Driver: '驱动',
    'Ready on': '可用的主机',
    'Missing on': '缺失的主机',
    'Unresponsive on': '无响应的主机',
    'Status by host': '各主机情况',
    Host: '主机',
    State: '状态',
    ready: '可用',
    missing: '缺失',
    unresponsive: '无响应',
  },

  // Traffic
  'dns-zone': {
    'DNS zone': 'DNS 区域',
    'Leads the names of your routes only to the hosts that are serving. With fixed DNS records, visitors who get the address of a lost host see errors.':
      '让路由的名称只指向正在提供服务的主机。如果 DNS 记录固定不变，得到已丢失主机地址的访问者会遇到错误。',
    'If the mesh serves it, its names stop resolving, unless you have replaced its NS records in the parent zone. At a provider, its records stay, and no longer follow the hosts.':
      '如果它由网格托管，除非已在父区域中替换其 NS 记录，否则其中的名称将无法解析。在服务商处的记录会保留，但不再随主机变化。',
    'Also delete the records that Shoal has created at the provider': '同时删除 Shoal 在服务商处创建的记录',
    'Their names stop resolving.': '这些名称将无法解析。',
    Provider: '服务商',
    'The mesh answers for every name in the DNS zone, and has no MX or other records, so use a subdomain. At another provider, Shoal changes only the records that it has created.':
      '网格会应答 DNS 区域中的所有名称，且没有 MX 等其他记录，因此请使用子域名。在其他服务商处，Shoal 只修改它自己创建的记录。',
    'This mesh': '本网格',
    'Name servers': '名称服务器',
    'At least two, each as HOST or HOST=NAME. Without them, Shoal chooses up to three hosts, as nsN.ZONE. It replaces a removed host only when you save the DNS zone again.':
      '至少两台，格式为 HOST 或 HOST=NAME。不指定时，Shoal 最多选择三台主机，命名为 nsN.ZONE。只有再次保存 DNS 区域时，才会替换已移除的主机。',
    'Keep the ingress domain': '保持入口域名不变',
    'Without this, a new DNS zone becomes the ingress domain if there is none.':
      '否则，如果尚未设置入口域名，新的 DNS 区域将成为入口域名。',
    'API token': 'API 令牌',
    'It needs the permissions Zone Read and DNS Edit for the DNS zone.':
      '令牌需要此 DNS 区域的 Zone Read 和 DNS Edit 权限。',
    'Primary server': '主服务器',
    'HOST or HOST:PORT.': 'HOST 或 HOST:PORT。',
    'Key name': '密钥名称',
    Algorithm: '算法',
    'TSIG secret': 'TSIG 密钥值',
    'In base64. The key must be allowed to transfer and update the DNS zone.':
      'base64 格式。该密钥必须有权传送和更新此 DNS 区域。',
    'Take over from mesh': '接管自网格',
    'The id of a mesh whose records this one replaces, for example after a restore.':
      '本网格要接管其记录的网格 ID，例如在恢复之后。',
    'Served by': '应答方',
    State: '状态',
    'Not checked yet': '尚未检查',
    OK: '正常',
    Warning: '警告',
    Failing: '故障',
    Addresses: '地址',
    Name: '名称',
    Host: '主机',
    healthy: '健康',
    down: '不可用',
    removed: '已移除',
    'Records that must exist in the parent zone, at your registrar or DNS provider':
      '父区域中必须有的记录（在域名注册商或 DNS 服务商处创建）',
    Type: '类型',
    Value: '值',
    'Other names': '其他名称',
    Note: '说明',
    Problems: '问题',
    Problem: '问题',
  },
  ingress: {
    'ingress setting': '入口设置',
    'Chooses the domain and the hosts that serve HTTP routes, and names the load balancers in front of them.':
      '选择提供 HTTP 路由的域名和主机，并指定其前端的负载均衡器。',
    'Routes without a name lose their subdomain, all hosts serve HTTP routes, and no load balancer is trusted.':
      '未指定域名的路由将失去其子域名，所有主机都提供 HTTP 路由，且不再信任任何负载均衡器。',
    Domain: '域名',
    'Routes without a name are served as APP-STACK.DOMAIN, or else get a port. Point *.DOMAIN at the ingress hosts, or add it as a DNS zone.':
      '未指定域名的路由使用 APP-STACK.DOMAIN，否则会分配到一个端口。请将 *.DOMAIN 解析到入口主机，或将其添加为 DNS 区域。',
    'Hosts that serve routes': '提供路由的主机',
    'Only hosts that match, such as role==edge, serve public HTTP routes. Without it, all hosts do, except those behind NAT.':
      '只有匹配的主机（例如 role==edge）提供公开 HTTP 路由。留空则为 NAT 之后的主机以外的所有主机。',
    'Trusted proxies': '受信任的代理',
    'The addresses or ranges of your load balancers. Only their X-Forwarded-For and X-Forwarded-Proto headers are used.':
      '负载均衡器的地址或网段。只采用它们的 X-Forwarded-For 和 X-Forwarded-Proto 标头。',
    'PROXY protocol port for HTTP': 'HTTP 的 PROXY 协议端口',
    'It serves what port 80 serves, and only to trusted proxies.':
      '提供与 80 端口相同的内容，且仅接受受信任代理的连接。',
    'PROXY protocol port for HTTPS': 'HTTPS 的 PROXY 协议端口',
    'It serves what port 443 serves, and only to trusted proxies.':
      '提供与 443 端口相同的内容，且仅接受受信任代理的连接。',
    'Public HTTP port': '公开 HTTP 端口',
    'The port at which visitors reach port 80 of the hosts through a tunnel or a forwarder. Links to routes then use it, and not HTTPS.':
      '访问者经隧道或转发器到达主机 80 端口时所用的端口。设置后，路由的链接使用该端口，且不使用 HTTPS。',
    'DNS name that must lead to the hosts': '必须指向主机的 DNS 名称',
    'Health URL for load balancers': '负载均衡器的健康检查 URL',
    Warnings: '警告',
    Problem: '问题',
  },
  'floating-range': {
    'range of floating addresses': '浮动地址范围',
    'Provides addresses on the LAN that move to another host when their holder fails. Most clouds do not pass such addresses.':
      '提供局域网中的地址，它们会在持有主机故障时转移到另一台主机。大多数云平台不支持这类地址。',
    'No floating address can be taken. Release those in use first.': '将无法获取浮动地址。请先释放正在使用的地址。',
    'Address range': '地址范围',
    "FIRST-LAST within one /24, or one address. They must be unused addresses on the hosts' LAN, outside the DHCP range.":
      '同一个 /24 内的 FIRST-LAST，或单个地址。必须是主机局域网中 DHCP 范围之外的空闲地址。',
    'Hosts that may hold them': '可持有地址的主机',
    'A rule such as site==office. Without it, all hosts on the LAN may.':
      '例如 site==office。留空则为局域网内的所有主机。',
  },
  acme: {
    'ACME server': 'ACME 服务器',
    "Gets and renews certificates for public names, from Let's Encrypt or another ACME server. Each name must reach an ingress host on port 80, or be in one of the mesh's DNS zones. Wildcards need a DNS zone.":
      '从 Let’s Encrypt 或其他 ACME 服务器为公网域名申请并续期证书。每个域名都必须能通过 80 端口访问到入口主机，或位于网格的某个 DNS 区域中。通配符证书需要 DNS 区域。',
    'Existing certificates are served until they expire, but are not renewed.':
      '现有证书会继续使用到过期，但不再续期。',
    'Email address': '电子邮箱',
    "The contact address of the account. By saving it, you accept the provider's terms of service.":
      '账户的联系地址。保存即表示您接受提供方的服务条款。',
    'Directory URL': '目录 URL',
    'CA of the ACME server': 'ACME 服务器的 CA',
    'In PEM format, only for a private server. It is removed when the directory changes, unless you give it again.':
      'PEM 格式，仅私有服务器需要。更改目录时会被移除，除非再次提供。',
    'Accepted terms of service': '已接受服务条款的提供方',
  },
  console: {
    'console domain': '控制台域名',
    'Gives the console, the API and the registry a DNS name. They serve an uploaded or ACME certificate for it, if there is one.':
      '为控制台、API 和镜像仓库指定 DNS 名称。如果有上传的证书或 ACME 证书，它们会为此域名提供该证书。',
    "The console, the API and the registry are then served only with certificates from the mesh's CA.":
      '之后控制台、API 和镜像仓库只使用网格 CA 签发的证书。',
    Domain: '域名',
    'Point it at one or more hosts.': '请将它解析到一台或多台主机。',
  },

  // Stacks and data
  'template-library': {
    'template library': '模板库',
    "Adds the templates of a git repository, which has one Compose file for each template. Coolify's format works. Saving a library again reads its latest commit, and does not change installed stacks.":
      '添加一个 git 仓库中的模板，其中每个模板对应一个 Compose 文件。支持 Coolify 的格式。再次保存模板库会读取其最新提交，已安装的堆栈不会改变。',
    'Stacks that were installed from it keep running.': '从中安装的堆栈会继续运行。',
    'Repository URL': '仓库地址',
    'It starts with https:// or http://.': '以 https:// 或 http:// 开头。',
    Branch: '分支',
    "By default, it is the repository's default branch.": '默认为仓库的默认分支。',
    Directory: '目录',
    'By default, it is templates/compose, templates or the root.': '默认为 templates/compose、templates 或根目录。',
    'Access token': '访问令牌',
    'Only for a private repository.': '仅私有仓库需要。',
    Commit: '提交',
    Templates: '模板',
    'Skipped files': '已跳过的文件',
    File: '文件',
    Reason: '原因',
    "marked with '# ignore: true'": '带有“# ignore: true”标记',
    'not a Compose file': '不是 Compose 文件',
    'too large': '太大',
    'invalid or repeated name': '名称无效或重复',
    'not a regular file': '不是普通文件',
  },
  'backup-target': {
    'backup target': '备份目标',
    'Stores off-site backups in a restic repository, in an S3 bucket or on an SFTP server. Saving it opens or creates the repository.':
      '把异地备份存放在 S3 存储桶或 SFTP 服务器上的 restic 仓库中。保存时会打开或创建该仓库。',
    'The mesh forgets the passphrase and the keys. The backups are not deleted.':
      '网格将不再保存口令和密钥。备份不会被删除。',
    Address: '地址',
    's3:https://HOST/BUCKET/PREFIX, sftp:USER@HOST:/PATH or sftp://USER@HOST:PORT//PATH. It cannot change.':
      's3:https://HOST/BUCKET/PREFIX、sftp:USER@HOST:/PATH 或 sftp://USER@HOST:PORT//PATH。地址不能更改。',
    'S3 access key ID': 'S3 访问密钥 ID',
    'S3 secret access key': 'S3 私有访问密钥',
    'S3 region': 'S3 区域',
    "Certificate of the S3 server's own CA": 'S3 服务器自有 CA 的证书',
    'Private SSH key': 'SSH 私钥',
    'In a format of OpenSSH, without a passphrase.': 'OpenSSH 格式，不带口令。',
    'Host key': '主机密钥',
    'The public key of the SFTP server. No other is accepted.': 'SFTP 服务器的公钥。不接受其他密钥。',
    Passphrase: '口令',
    'The passphrase is stored outside the mesh': '口令已保存在网格之外',
    'Confirm it with each new passphrase. Without the passphrase, no backup can be restored.':
      '每次设置新口令时都要确认。没有口令，任何备份都无法恢复。',
    'Append-only': '仅追加',
    'Shoal never deletes backups, so the keys need no right to delete them.':
      'Shoal 从不删除备份，因此密钥不需要删除权限。',
    'Last check': '上次检查',
    Problems: '问题',
    Problem: '问题',
  },
  'backup-schedule': {
    'backup schedule': '备份计划',
    'Backs up the catalog, the volumes and the deployed images to a backup target, and deletes the backups that it no longer keeps.':
      '将目录、卷和已部署的镜像备份到备份目标，并删除不再保留的备份。',
    'No more backups are made or deleted. The existing ones are kept.': '不再创建或删除备份。现有备份会保留。',
    Target: '目标',
    'By default, it is the only backup target.': '默认为唯一的备份目标。',
    Schedule: '计划',
    'A cron expression, such as 0 3 * * * or @daily.': 'cron 表达式，例如 0 3 * * * 或 @daily。',
    'Time zone': '时区',
    'Newest backups to keep': '保留的最新备份数',
    'Days to keep': '保留天数',
    'One backup of each day (UTC) is kept.': '每天（UTC）保留一个备份。',
    'Weeks to keep': '保留周数',
    'Months to keep': '保留月数',
    'Host paths': '主机路径',
    'All paths to back up too, as HOST:/PATH. They are read while their apps run.':
      '需要一并备份的所有路径，格式为 HOST:/PATH。读取时应用仍在运行。',
    'Next backup': '下次备份',
    'Not backed up': '未备份',
    Stack: '堆栈',
    'Volume or path': '卷或路径',
    Reason: '原因',
    'opted out': '已选择不备份',
    'NFS volume': 'NFS 卷',
    'plugin volume': '插件卷',
    'not among the host paths': '不在主机路径之列',
  },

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
    'Sends a message when a host is lost, an app is down, a deploy, build, job or backup fails, or a certificate is about to expire.':
      '在主机失联、应用不可用、部署、构建、任务或备份失败，或证书即将过期时发送消息。',
    'Shoal stops sending notifications to this channel.': 'Shoal 将不再向此渠道发送通知。',
    Format: '格式',
    'It follows from the recipients, the chat ID or a well-known URL.': '可根据收件人、聊天 ID 或常见地址自动确定。',
    'E-mail': '电子邮件',
    DingTalk: '钉钉',
    Feishu: '飞书',
    'Webhook URL': 'Webhook 地址',
    'For ntfy, it ends with the topic.': '对于 ntfy，地址以主题结尾。',
    Recipients: '收件人',
    'Chat ID': '聊天 ID',
    'A number, or @name of a public channel. Add the bot to the chat first.':
      '数字，或公开频道的 @名称。请先将机器人加入聊天。',
    'Topic ID': '话题 ID',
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
    'From 10 seconds to 1 hour. Give the monitor a grace period of at least 2 minutes.':
      '10 秒到 1 小时。请为监控服务设置至少 2 分钟的宽限期。',
    Host: '主机',
    'Send test': '发送测试',
    'Send one heartbeat now.': '立即发送一次心跳。',
  },
};

/** The translation of each kind's noun, for the messages of the API. */
export const nouns = Object.fromEntries(
  Object.entries(englishNouns).map(([code, noun]) => [code, zhResources[code.replace('nouns.', '')]?.[noun] ?? noun]),
) as Record<keyof typeof englishNouns, string>;
