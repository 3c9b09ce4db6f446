import type { ha as english } from '../../../../protocol/messages/ha.ts';

export const ha: Record<keyof typeof english, string> = {
  'ha.only-postgres': '高可用仅支持 PostgreSQL。',
  'ha.needs-apt':
    '{image} 没有 apt，Shoal 无法为其添加 Patroni。更换 C 库可能损坏索引，请用 `shoal db dump` 和 `shoal db import` 将数据迁移到使用 Debian 镜像（如 postgres:18）的数据库。',
  'ha.other-cluster': '高可用数据库必须在集群 `default` 中运行。请改用约束来选择主机。',
  'ha.unsupported':
    '高可用数据库不能自定义 {fields}，请从其应用中移除。它只有一个卷，命令只能是带设置参数的 `postgres`。',
  'ha.unsafe-settings': '在 {settings} 下无法安全地进行同步复制。请恢复默认值后重试。',
  'ha.limits-stay':
    '副本无法调低 {settings}，因此保留原值。要应用新值，请运行 `shoal db ha {database} --off`，然后重新转换。',
  'ha.key-stays':
    '副本保留自己的超级用户登录凭据，能进入副本 shell 的人都可能读到它。要一并更换，请运行 `shoal db ha {database} --off`，然后重新转换。',
  'ha.no-standby': '数据库不能同时使用高可用和备用卷。请先关闭其中一项。',
  'ha.volumes-left': '副本需要使用这些卷的名称：{volumes}。请保存所需数据，再用 `shoal volume rm` 删除它们。',
  'ha.needs-hosts': '高可用需要三台能运行该数据库的主机。请添加主机或放宽约束。',
  'ha.host-refuses': '{host}：{reason}',
  'ha.already-on': '数据库 {database} 已启用高可用。',
  'ha.not-on': '数据库 {database} 是单服务器。要添加备库，请运行 `shoal db ha {database}`。',
  'ha.building': '正在构建；见 `shoal build logs {stack} {number}`',
  'ha.build-failed':
    '含 Patroni 的镜像构建失败，数据库仍是单服务器。构建需要访问 Debian 软件包。见 `shoal build logs {stack} {number}`。{reason}',
  'ha.stalled':
    '{database} 已有 {minutes} 分钟无法写入，备库的数据复制也没有进展，因此恢复为单服务器。见 `shoal logs {database}`。',
  'ha.waiting-for-standby': '正在等待同步备库',
  'ha.waiting-for-primary': '正在等待主库',
  'ha.no-primary':
    '数据库 {database} 没有主库，无法确定哪个副本拥有全部提交。请恢复其主机，或用 `shoal db ha {database} --off --force` 接受丢失最近的提交。',
  'ha.no-data': '{database} 没有含数据且正在运行的副本。请启动一个，或使用 `shoal restore`。',
  'ha.may-have-lost':
    '当时没有主库，服务器使用了副本 {replica} 的数据，缺少仅存在于其他副本的提交。它们的数据保留在旧拷贝中：shoal volume show {volume}',
  'ha.read-url-ended': '只读连接字符串已失效。只读链接现在指向单服务器。',
  'ha.three-replicas':
    '{database} 已启用高可用，必须正好运行三个副本。如需单服务器，请运行 `shoal db ha {database} --off`。',
  'ha.managed':
    '{database} 已启用高可用，其 {fields} 由 Shoal 管理。请先运行 `shoal db ha {database} --off`，修改后再运行 `shoal db ha {database}`。',
  'ha.removed':
    '已移除的数据库 {database} 启用了高可用。请在不更改镜像、集群或备用卷的情况下重新创建，再运行 `shoal db ha {database} --off`。',
  'ha.no-switch': '{database} 的副本无法切换到旧拷贝。请先运行 `shoal db ha {database} --off`。',
  'ha.writes-wait':
    '{database} 正常工作的副本少于两个，写入正在等待。请恢复一台主机，或用 `shoal db ha {database} --off --force` 以单服务器继续运行',
  'ha.replica-missing':
    '{database} 缺少一个副本，再失去一个将无法写入。其主机被移除或停机 10 分钟后，如有空闲主机，副本会在其上重建',
  'ha.still-single':
    '数据库 {database} 现在是单个服务器，没有同步复制。排除原因后请运行 `shoal db ha {database}`。在此之前，请重启使用只读链接的应用。',
  'ha.restored-in-place':
    '数据库 {database} 会先以单个服务器在恢复的数据上启动，然后获得新的备库。这需要三台主机，否则它将保持为单个服务器。备库运行之前的时间点以后无法恢复，因此请等到 `shoal db show {database}` 列出新的范围后再写入。',
  'ha.restored-single':
    '数据库 {database} 原为高可用，恢复后是单个服务器。有三台主机可以运行它时，请运行 `shoal db ha {database}`。',
  'ha.no-primary-to-copy': '数据库 {database} 没有可供复制的稳定主库。请用 `shoal db show {database}` 检查后重试。',
  'ha.replica-volume': '此卷属于高可用数据库的一个副本。请使用代表整个数据库的 {volume}。',
  'ha.ways-out': '只要另外两个副本正常，Shoal 就会在空闲主机上重建该数据库副本。请勿恢复备份。',
  'ha.event-convert': '已开始转换数据库 {database}',
};
