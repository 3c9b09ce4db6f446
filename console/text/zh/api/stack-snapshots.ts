export const stackSnapshots = {
  'stack-snapshots.not-found': '堆栈“{stack}”没有快照 {id}。',
  'stack-snapshots.no-data': '堆栈“{stack}”的本地卷和关联数据库中没有数据，无法创建快照。',
  'stack-snapshots.host-down': '卷“{volume}”位于 {host}，该主机无法访问。堆栈快照需要所有卷。请在主机恢复后重试。',
  'stack-snapshots.too-many': '一个堆栈最多可有 {max} 个快照。请用 shoal stack snapshot rm 删除一些。',
  'stack-snapshots.too-many-volumes':
    '一个堆栈快照最多包含 {max} 个卷，同一主机上同一堆栈的卷最多 {perHost} 个。请用 shoal volume snapshot create 逐个创建快照。',
  'stack-snapshots.too-many-running': '该团队正在创建快照或恢复的堆栈过多。请等待以下操作之一结束：{ids}。',
  'stack-snapshots.left-out-nfs': '快照不包含 NFS 卷：{names}。',
  'stack-snapshots.left-out-plugin': '快照不包含插件卷：{names}。',
  'stack-snapshots.left-out-paths': '快照不包含主机路径：{names}。',
  'stack-snapshots.use-stop': '{reason} 也可以运行 shoal stack snapshot create --stop，改为停止容器。',
  'stack-snapshots.not-taken': '未创建快照。',
  'stack-snapshots.unchanged': '未更改任何卷。',
  'stack-snapshots.volume-taken': '卷“{volume}”上已开始另一个操作。请在其结束后重试。',
  'stack-snapshots.transferred': '堆栈“{stack}”现在与快照所属的堆栈属于不同的团队。',
  'stack-snapshots.host-returned': '卷“{volume}”在 {host} 上可用，但本次恢复选择了另一台主机。请重新开始恢复。',
  'stack-snapshots.repeated': '本次恢复多次指定了卷“{volume}”。',
  'stack-snapshots.is-part': '操作 {id} 是操作 {parent} 的一部分。请取消后者：shoal op cancel {parent}',
  'stack-snapshots.is-member':
    '快照 {id} 是堆栈“{stack}”的快照 {set} 的一部分。如需一并删除，请运行 shoal stack snapshot rm {stack} {set}。',
  'stack-snapshots.member-missing':
    '卷“{volume}”的快照已被删除，或属于其他团队。请使用其他堆栈快照，或用 shoal volume restore 恢复单个卷。',
  'stack-snapshots.stack-not-empty':
    '堆栈“{stack}”仍有 {count} 个堆栈快照。请用 shoal stack snapshot ls {stack} 列出并先删除它们。',
  'stack-snapshots.nothing-left':
    '没有可恢复的数据：堆栈“{stack}”的这份副本不含卷，或只含已跳过的数据库的卷。如需回到先前的代码，请运行 shoal stack rollback {stack}。',
  'stack-snapshots.database-unknown': '快照中没有数据库“{database}”。请以 STACK/NAME 的形式指定数据库。',
  'stack-snapshots.database-twice': '数据库“{database}”不能同时被包含和跳过。',
  'stack-snapshots.database-shared':
    '{names} 也在使用数据库“{database}”，其数据也会被回滚。如需这样做，请运行 shoal stack restore --include-database {database}。如需保持不变，请运行 shoal stack restore --skip-database {database}。',
  'stack-snapshots.database-unlinked':
    '数据库“{database}”已不再关联到堆栈“{stack}”。如仍需恢复，请运行 shoal stack restore --include-database {database}。如需保持不变，请运行 shoal stack restore --skip-database {database}。',
  'stack-snapshots.database-deleted':
    '数据库“{database}”及其密码在快照之后已被删除。如需恢复其余部分，请运行 shoal stack restore --skip-database {database}。如需取回其文件，请使用 shoal volume restore。',
  'stack-snapshots.database-upgraded':
    '数据库“{database}”现在运行版本 {to}，无法读取版本 {from} 的数据。如需恢复其余部分，请运行 shoal stack restore --skip-database {database}。如需取回其文件，请使用 shoal volume restore。',
  'stack-snapshots.database-included': '数据库“{database}”对 {names} 也会回滚。',
  'stack-snapshots.not-restored': '以下卷保留当前数据，可能与快照不一致：{names}。',
  'stack-snapshots.other-users': '以下堆栈之外的应用挂载了相同的卷，也会得到恢复的数据：{names}。',
  'stack-snapshots.other-revision':
    '数据来自修订版本 {revision}，但堆栈正在运行其他代码。如需部署该修订版本，请运行 shoal stack rollback {stack} --to {revision}。',
  'stack-snapshots.revision-gone': '数据来自修订版本 {revision}，堆栈已不再保留该版本。请部署与之匹配的代码。',
  'stack-snapshots.before-first-revision': '数据来自首次成功部署之前，可能与当前运行的代码不一致。',
  'stack-snapshots.step-part': '卷 {volumes}',
  'stack-snapshots.operation-snapshot': '创建堆栈 {stack} 的快照',
  'stack-snapshots.operation-restore': '恢复堆栈 {stack}',
  'stack-snapshots.event-requested': '已请求创建堆栈 {stack} 的快照',
  'stack-snapshots.event-restore': '已请求恢复堆栈 {stack} 的 {count} 个卷',
} as const;
