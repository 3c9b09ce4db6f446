export const renames = {
  'renames.is-copy': '堆栈“{stack}”是预览或分叉，其主机名和网络取决于它的名称。请改为另建一个。',
  'renames.name-taken':
    '名称“{name}”是保留名称，或已被某个堆栈（可能在回收站中）使用。请选择其他名称。如果刚刚彻底删除了该堆栈，请一分钟后重试。',
  'renames.name-locked': '有堆栈正在重命名，其旧名称或新名称为“{name}”。请在其结束后重试。',
  'renames.busy': '{title} 正在进行。请在其结束后重试。查看进度：shoal op watch {id}',
  'renames.building': '堆栈“{stack}”有构建正在进行。请在其结束后重试。',
  'renames.waiting': '正在等待备份或该堆栈的其他操作结束',
  'renames.no-majority': '重命名需要多数成员可达。请检查成员：shoal host ls',
  'renames.host-down':
    '这些主机已离线，可能仍在使用堆栈“{stack}”的数据：{hosts}。请恢复它们。若主机已永久丢失，可将其移除（其卷将丢失）：shoal host rm',
  'renames.affinity':
    '这些应用的亲和性规则引用了堆栈“{stack}”：{apps}。请先移除这些规则。在同一堆栈内，规则只需写应用名称。',
  'renames.hidden-affinity': '网格管理员的某个应用有引用堆栈“{stack}”的亲和性规则。请让网格管理员移除该规则。',
  'renames.restart': '这些应用会停止，然后以新名称带着原有数据再次启动：{apps}；期间它们不可用。',
  'renames.restart-linked': '这些应用使用该堆栈的数据库；它们会重启以获取新地址：{apps}。',
  'renames.kept': '使用自有域名或端口的路由保持不变。Compose 项目仍为“{project}”，因此镜像、网络和卷的名称不变。',
  'renames.previews': '这些预览的名称和 URL 保持不变：{names}。',
  'renames.mentions': '在堆栈“{stack}”中，以下位置含有将要改变的名称：{places}；请在重命名后更新。',
  'renames.variable': '变量 {name}',
  'renames.file': '文件 {name}',
  'renames.secret': '密钥 {name}',
  'renames.app': '应用 {name} 的设置',
  'renames.unhealthy': '这些应用在重启后不健康：{apps}。它们可能仍在使用旧名称。查看原因：shoal stack show {stack}',
  'renames.former-name':
    '堆栈“{stack}”已重命名为“{name}”，因此本次部署会创建第二个堆栈，其中没有它的数据。要更新已重命名的堆栈，请运行：shoal up {name}',
  'renames.deploy-outdated': '堆栈在此次部署期间被重命名。请重新部署。',
} as const;
