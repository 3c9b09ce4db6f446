export const stacks = {
  'stacks.not-found': '堆栈“{stack}”不存在。查看堆栈：shoal stack ls',
  'stacks.one-source': '请指定 document，或者指定 compose 和 promote 中的至少一个。',
  'stacks.in-progress': '堆栈“{stack}”上的操作 {id} 仍在运行。请等待或取消该操作。',
  'stacks.changed': '规划此请求期间，堆栈“{stack}”已被修改。请重试。',
  'stacks.superseded': '该堆栈上的另一个操作取代了此操作。',
  'stacks.cannot-cancel': '操作 {id} 已结束或已在移除应用，无法取消。',
  'stacks.no-revision': '堆栈“{stack}”没有该历史修订。查看修订：shoal stack show {stack}',
  'stacks.revision-not-stored': '未保存堆栈“{stack}”的修订 {revision}。列出其修订：shoal stack show {stack}',
  'stacks.too-large': '此堆栈的文件压缩后超过 2 MB。请将大文件放入镜像或卷中。',
  'stacks.duplicate': '有两个应用名为“{name}”。',
  'stacks.unknown-dependency': '“{name}”依赖的“{app}”不在堆栈中。',
  'stacks.cycle': '依赖形成了循环：{apps* -> }。请移除其中一个。',
  'stacks.never-completes': '“{name}”等待“{app}”完成，但后者不是任务。',
  'stacks.build-needs-cli': '镜像需要在客户端构建。请使用 shoal stack deploy 部署此文件，或用已推送的镜像代替 build。',
  'stacks.seed-needs-cli': '卷“{name}”需要从目录填充。请使用 shoal stack deploy 部署，或以只读方式挂载该目录。',
  'stacks.seed-not-shared': '卷“{name}”不是单个本地卷，无法从目录填充。请以只读方式挂载该目录。',
  'stacks.seeded-before': '卷“{volume}”已存在，不会再次复制其目录。',
  'stacks.directory-updated':
    '你对 {path} 的更改将被复制，挂载它的应用将重启（可写入的应用会重启两次）。已更改：{names}',
  'stacks.directory-removals': '这些文件已不在 {path} 中，因此将从其卷中删除：{names}',
  'stacks.directory-overwritten': '{path} 中你的文件将覆盖应用对以下文件的更改：{names}',
  'stacks.directory-conflict':
    '不会从 {path} 复制任何内容，因为应用已更改或删除：{names}。如需用你的文件替换，请使用 shoal stack deploy --overwrite {path}',
  'stacks.directory-untracked':
    '不会从 {path} 复制任何内容。其卷没有你所提供文件的记录（例如由 Shoal 0.2.0 创建，或网格经过恢复），因此视为已被应用更改。存在差异：{names}。如需用你的文件替换，请使用 shoal stack deploy --overwrite {path}',
  'stacks.directory-unchecked': '不会从 {path} 复制任何内容，因为无法与其卷比较：{reason}',
  'stacks.directory-slow': '比较耗时过长。请重试，或不经比较直接复制：shoal stack deploy --overwrite {path}',
  'stacks.directory-expired': '该修订版本中 {path} 的文件已不再保存，因此其卷保持不变。如需恢复，请重新部署这些文件。',
  'stacks.directory-unknown': '无法覆盖 {path}，因为它不是会复制到卷的目录。请使用计划中给出的路径。',
  'stacks.directory-unreadable': '不会从 {path} 复制任何内容，因为无法读取：{reason}',
  'stacks.directory-raced': '{path} 的卷在生成计划后已发生变化，因此未部署任何内容。请重新部署以查看新计划。',
  'stacks.nested': '{path} 从 {parent} 的卷挂载，因此两者的文件相同。',
  'stacks.nested-orphan': '{path} 仍位于保存其数据的 {parent} 的卷中。仅当有应用挂载 {parent} 时才会复制你的更改。',
  'stacks.nested-left-behind':
    '{path} 将成为新卷。挂载 {parent} 期间应用写入的内容仍在卷“{volume}”中。如需使用这些数据，请同时挂载 {parent}。',
  'stacks.nested-own-volume':
    '{path} 的数据仍保存在卷“{volume}”中，因此在 {parent} 中不可见。如需合并，请将数据复制到 {parent}，移除堆栈但保留卷，删除该卷后重新部署。',
  'stacks.nested-written':
    '应用已更改 {path} 的副本，因此该副本保持独立，在 {parent} 中不可见。如需合并，请用 shoal container cp 将副本保存到你的文件，然后去掉该文件的挂载部署一次。',
  'stacks.written-file-missing':
    '{path} 不存在或是目录，此次部署会丢弃 {name} 写入文件 {target} 的内容。请放回你的文件，或用 shoal container cp 取回应用的文件。如需丢弃，请先去掉此挂载部署一次。',
  'stacks.written-file-discarded':
    '你的文件或其挂载已更改，此次部署将丢弃 {name} 写入 {target} 的内容，回滚也无法恢复。如需保留，请先用 shoal container cp 保存。',
  'stacks.no-network': '外部网络不存在。请部署定义它的堆栈，或运行：shoal network create {name}',
  'stacks.no-volume': '外部卷不存在。请创建或接管：shoal volume create {volume}',
  'stacks.differs': '“{name}”已存在且设置不同，这些设置无法修改。请换一个名称，或将其标记为 external。',
  'stacks.differences':
    '与 Docker Compose 不同：应用名解析为一个负载均衡地址，更新时新旧容器会同时运行。容器有固定的主机名、SHOAL_ 变量、一个经路由的网络接口和只读的 resolv.conf，且没有 NET_RAW。未设置 restart 时，除成功结束的一次性任务外，容器都会重启；主机内存耗尽时，没有内存限制的容器最先被终止。参见 docs/reference/compose.md。',
  'stacks.started-again': '此应用的重启次数已用完，因此本次部署会重新启动它。',
  'stacks.still-failing': '此应用没有变化，且有副本出现故障：{reason}\n查看其输出：shoal logs {app}',
  'stacks.job-not-repeated': '此任务没有变化，因此不会再次运行。如需运行：shoal run {stack}/{name}',
  'stacks.finished-not-repeated': '此应用已结束且没有变化，因此不会再次运行。如需运行：shoal restart {stack}/{name}',
  'stacks.no-fit': '没有主机能容纳 {names}。{reasons*；}',
  'stacks.no-memory': '{app} 需要 {needed} 内存，仅剩 {left}',
  'stacks.cpu-needs-upgrade': '在所有主机升级之前，CPU 预留会被忽略。升级后请重新部署。',
  'stacks.no-cpu': '{app} 需要 {needed} 个 CPU，仅剩 {left}',
  'stacks.no-port': '端口 {port} 已被占用',
  'stacks.max-per-host': '{app} 每台主机最多 {max} 个',
  'stacks.last-output': '最后的输出：{output}',
  'stacks.clash': '{reason}\n如需改用空闲端口，请使用 shoal stack deploy --auto-ports。',
  'stacks.protected-route-removed': '{app} 的路由 {route} 及其访问策略将被删除。请确认没有开放的路由处理它的请求。',
  'stacks.parity-needs-upgrade':
    '部分主机仍在运行 Shoal 0.2.0，因此沿用其规则：挂载的文件只读，目录只复制一次，退出或不健康的应用会被重启，dnsrr 不生效。请在升级后重新部署。',
  'stacks.parity-begins':
    '以下应用将被替换一次，使其行为与 Docker Compose 一致：{names}。它们将获得固定的主机名，自身名称解析为其副本，不带 :ro 的挂载可写，遵循重启策略，不健康的容器继续运行。其中的任务会再次运行。',
  'stacks.client-too-old':
    '此请求来自 Shoal 0.2.0 的 CLI，其挂载、名称和重启规则将取代 {names} 的当前规则。请升级 CLI。',
  'stacks.route-needs-upgrade': '在所有主机都支持路由策略之前，不会创建路由 {route}。请升级主机：shoal mesh upgrade',
  'stacks.policy-needs-upgrade':
    '在所有主机都支持路由策略之前，路由 {route} 不会应用标头和压缩。请升级主机：shoal mesh upgrade',
  'stacks.free-port': '{app} 发布在端口 {port} 上，而不是 {address}。',
  'stacks.default-route': '{app} 是入口的默认路由，支持 HTTP 和 HTTPS。',
  'stacks.together': '{names} 共享卷“{volume}”，因此一起运行在 {host} 上。',
  'stacks.pinned':
    '{name} 使用 {host} 上的 {paths}，因此固定在该主机上。如果数据在其他主机上，请添加约束 node.hostname == HOST。',
  'stacks.inactive':
    '以下应用因 profile 或副本数为 0 而被禁用，因此保持运行且不会更新：{names}。请使用 shoal stack deploy --profile NAME，或 shoal app rm {stack}/APP',
  'stacks.orphans': '以下应用已不在堆栈中，但仍保持运行：{names}。使用 shoal stack deploy --prune 可将其移除。',
  'stacks.waiting-for': '需要 {names}',
  'stacks.left-starting':
    '仍在启动，已保留运行直至完成：{names}。再次部署即可继续等待并完成整个堆栈。查看日志：shoal logs {app}',
  'stacks.left-needed': '以下应用未撤销，因为正在启动的应用可能需要它们：{names}。',
  'stacks.left-running': '已保留运行',
  'stacks.volumes-kept':
    '本次部署创建并保留了卷 {volumes}。即使数据不完整，下次部署也会使用它。如需从空卷开始，请删除不再使用的卷：shoal volume rm STACK/VOLUME',
  'stacks.awaiting-health': '正在等待健康检查通过',
  'stacks.awaiting-job': '正在等待任务完成',
  'stacks.interrupts-first-start': '{name} 仍处于首次启动中。此变更会替换其容器，可能导致数据不完整。',
  'stacks.retrying': '已退出；其他应用可能仍在启动，将重试',
  'stacks.holding': '金丝雀正在运行；继续：shoal rollout continue {app}',
  'stacks.paused': '已暂停；继续：shoal rollout resume {app}',
  'stacks.app-failed': '应用“{name}”失败：{reason}',
  'stacks.revert-failed': '部分更改无法撤销：{reason}',
  'stacks.operation-deploy': '部署堆栈 {stack}',
  'stacks.operation-rollback': '回滚堆栈 {stack}',
  'stacks.operation-remove': '移除堆栈 {stack}',
  'stacks.event-expired': '堆栈 {stack} 已到期，正在移除',
} as const;
