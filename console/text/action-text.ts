/** The name of an action in one language, and the other words that users type for it, separated by spaces. */
type Wording = readonly [name: string, synonyms: string];

/** The texts of the actions that the search finds. It matches both languages, because users mix them. */
export const actionTexts = {
  restore: {
    en: ['Restore a backup', 'recover recovery snapshot undo data database db volume file table pitr'],
    zh: ['恢复备份', '还原 找回 快照 数据库 文件'],
  },
  backUp: {
    en: ['Back up now', 'backup snapshot save data database db volume'],
    zh: ['立即备份', '快照'],
  },
  scheduleBackups: {
    en: ['Schedule backups', 'automatic daily retention'],
    zh: ['设置备份计划', '定时备份 自动备份 保留'],
  },
  variables: {
    en: ['Edit variables', 'env .env dotenv environment vars config configuration'],
    zh: ['编辑变量', '环境变量 配置'],
  },
  secret: {
    en: ['Add a secret', 'password key credential'],
    zh: ['添加密钥', '机密 密码 凭据'],
  },
  addCronJob: {
    en: ['Add a cron job', 'crontab cronjob schedule scheduled scheduler task periodic timer'],
    zh: ['添加定时任务', '计划任务 周期 调度'],
  },
  editCronJob: {
    en: ['Change the schedule of a cron job', 'crontab cronjob scheduled suspend pause resume'],
    zh: ['修改定时任务的计划', '计划任务 暂停'],
  },
  runJob: {
    en: ['Run a job now', 'task trigger cron one-off'],
    zh: ['立即运行任务', '作业 执行 触发'],
  },
  logs: {
    en: ['Read logs', 'tail output stdout stderr errors debug'],
    zh: ['查看日志', '输出 报错'],
  },
  metrics: {
    en: ['See metrics', 'cpu memory ram usage stats monitoring graphs top'],
    zh: ['查看指标', '监控 内存 用量'],
  },
  shell: {
    en: ['Open a shell', 'exec ssh terminal console bash sh command run'],
    zh: ['打开终端', '命令行 进入容器 控制台'],
  },
  addRoute: {
    en: ['Add a route', 'domain custom url hostname subdomain https ssl tls port expose publish ingress proxy'],
    zh: ['添加路由', '域名 网址 端口 绑定 反向代理'],
  },
  protectRoute: {
    en: ['Protect a route', 'password basic auth authentication allowlist whitelist ip rate limit redirect policy'],
    zh: ['保护路由', '密码 认证 白名单 限流 重定向 策略'],
  },
  deploy: {
    en: ['Deploy something new', 'app stack project service git github repository compose template image install'],
    zh: ['部署新应用', '项目 仓库 模板 安装 上线'],
  },
  deployCommit: {
    en: ['Deploy the latest commit', 'redeploy rebuild push git'],
    zh: ['部署最新提交', '重新部署 重新构建'],
  },
  editApp: {
    en: [
      'Change the image or limits of an app',
      'tag update redeploy memory ram cpu resources healthcheck health check command',
    ],
    zh: ['修改应用的镜像或限额', '更新 内存 资源 健康检查'],
  },
  rollBack: {
    en: ['Roll back a stack', 'rollback revert undo previous history deploy'],
    zh: ['回滚堆栈', '回退 撤销 历史'],
  },
  rollBackApp: {
    en: ['Roll back an app', 'rollback revert undo previous version'],
    zh: ['回滚应用', '回退 撤销 版本'],
  },
  restart: {
    en: ['Restart a stack', 'reload bounce app'],
    zh: ['重启堆栈', '重新启动'],
  },
  stop: {
    en: ['Stop a stack', 'down pause shutdown halt app'],
    zh: ['停止堆栈', '关闭 暂停'],
  },
  start: {
    en: ['Start a stack', 'up resume app'],
    zh: ['启动堆栈', '开启'],
  },
  scale: {
    en: ['Scale an app', 'replicas instances dynos count'],
    zh: ['扩缩容应用', '伸缩 扩容 缩容 副本 实例'],
  },
  autoscale: {
    en: ['Set up autoscaling', 'autoscale scale hpa'],
    zh: ['设置自动伸缩', '自动扩容 弹性'],
  },
  updates: {
    en: ['Update images automatically', 'watchtower pull digest upstream'],
    zh: ['自动更新镜像', '上游 摘要 拉取'],
  },
  previews: {
    en: ['Preview pull requests', 'pr merge review branch'],
    zh: ['预览拉取请求', '合并请求 分支'],
  },
  addDatabase: {
    en: ['Add a database', 'db postgres postgresql mysql mariadb redis addon'],
    zh: ['添加数据库', ''],
  },
  connectDatabase: {
    en: ['Connect to a database', 'db psql sql query shell connection string database_url'],
    zh: ['连接数据库', '连接字符串 查询'],
  },
  importDump: {
    en: ['Import a database dump', 'db sql load pg_restore'],
    zh: ['导入数据库转储', ''],
  },
  downloadDump: {
    en: ['Download a database dump', 'db sql export pg_dump mysqldump'],
    zh: ['下载数据库转储', '导出'],
  },
  upgradeDatabase: {
    en: ['Upgrade a database', 'db version major'],
    zh: ['升级数据库', '版本'],
  },
  addVolume: {
    en: ['Add a volume', 'storage disk mount persistent'],
    zh: ['添加卷', '存储 磁盘 挂载 持久化'],
  },
  share: {
    en: ['Share a stack', 'team transfer owner access permissions collaborator'],
    zh: ['共享堆栈', '分享 团队 转移 权限'],
  },
  fork: {
    en: ['Fork a stack', 'clone copy duplicate staging'],
    zh: ['分叉堆栈', '派生 克隆 复制'],
  },
  rename: {
    en: ['Rename a stack', 'name'],
    zh: ['重命名堆栈', '改名'],
  },
  removeStack: {
    en: ['Remove a stack', 'delete destroy rm uninstall'],
    zh: ['移除堆栈', '删除 销毁 卸载'],
  },
  removeApp: {
    en: ['Delete an app', 'remove destroy rm'],
    zh: ['删除应用', '移除 销毁'],
  },
  undelete: {
    en: ['Undelete a stack', 'bin trash recycle deleted restore recover'],
    zh: ['从回收站恢复堆栈', '找回 撤销删除'],
  },
  invite: {
    en: ['Invite a user', 'member people colleague account'],
    zh: ['邀请用户', '成员 同事 账号'],
  },
  token: {
    en: ['Create an API token', 'key access personal ci cli'],
    zh: ['创建 API 令牌', '访问令牌'],
  },
  password: {
    en: ['Change your password or second factor', '2fa mfa totp account'],
    zh: ['修改密码或两步验证', '双因素'],
  },
  alerts: {
    en: ['Send alerts', 'notifications notify channel slack discord telegram email e-mail smtp webhook'],
    zh: ['发送告警', '通知 报警 邮件 钉钉 飞书'],
  },
  backupTarget: {
    en: ['Store backups outside the mesh', 'target s3 sftp bucket offsite'],
    zh: ['将备份存到网格之外', '异地备份 备份目标 对象存储'],
  },
  certificates: {
    en: ['Get HTTPS certificates', "ssl tls acme letsencrypt let's encrypt"],
    zh: ['获取 HTTPS 证书', ''],
  },
  registryLogin: {
    en: ['Sign in to a private registry', 'login docker hub ghcr credentials upstream'],
    zh: ['登录私有镜像仓库', '上游 凭据'],
  },
  addHost: {
    en: ['Add a host', 'server node machine worker join'],
    zh: ['添加主机', '服务器 节点 机器 加入'],
  },
  drain: {
    en: ['Drain or remove a host', 'cordon maintenance evict delete server node'],
    zh: ['排空或移除主机', '维护 下线 删除 服务器 节点'],
  },
  reboot: {
    en: ['Reboot hosts', 'restart patch kernel server node'],
    zh: ['重启主机', '补丁 内核 服务器 节点'],
  },
  upgrade: {
    en: ['Upgrade Shoal', 'update release version'],
    zh: ['升级 Shoal', '更新 版本'],
  },
} as const satisfies Record<string, Record<'en' | 'zh', Wording>>;

export type ActionId = keyof typeof actionTexts;

/** Words that do not tell actions apart. "New domain" and "set a domain" find the same action as "domain". */
export const fillerWords =
  `a an the my of to for in on from how do i new add create set setup edit change manage show view see open
  如何 怎么 怎样 我的 一个 的 新建 新增 添加 创建 设置 编辑 修改 管理 查看 打开`.split(/\s+/);
