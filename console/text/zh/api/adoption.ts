export const adoption = {
  'adoption.needs-member': '只能接管成员主机上的容器。该主机是工作节点，或不在网格中。',
  'adoption.adopted-already': '{project} 已被接管为堆栈“{stack}”。如需撤销，请运行：shoal adopt --undo {stack}',
  'adoption.stack-exists': '堆栈“{stack}”已存在，或在回收站中。请选择其他名称：shoal adopt {project} --as NAME',
  'adoption.images-missing': '没有任何镜像仓库包含 {names}。请先将其推送到网格的镜像仓库。',
  'adoption.not-found': '堆栈“{stack}”没有旧容器。要列出主机上的接管记录，请运行：shoal adopt',
  'adoption.container-gone': '容器 {name} 已被删除或替换。请检查该主机：shoal adopt',
  'adoption.still-running': 'Swarm 没有停止 {name} 的任务。请检查：docker service ps {name}',
  'adoption.stack-runs':
    '堆栈“{stack}”仍有应用或容器，因此旧容器保持停止。如需重试，请运行：shoal adopt --undo {stack}',
  'adoption.host-down': '{host} 已宕机，而旧容器只能在那里运行。请在其恢复后重试。',
  'adoption.data-left':
    '{names} 的数据已被移动、恢复或删除，{host} 上的旧容器将使用过时的数据启动。如需删除它们，请运行：shoal adopt --remove-old {stack}',
  'adoption.is-database':
    '{database} 已成为数据库，旧容器没有它的密码和设置。要删除旧容器，请运行：shoal adopt --remove-old {stack}',
  'adoption.proxy-adopted': '旧容器需要代理 {proxy}，而它已被堆栈“{stack}”取代。请先运行：shoal adopt --undo {stack}',
  'adoption.given-back': '{project} 的旧容器已在 {host} 上重新运行。',
  'adoption.not-started': '{names} 已不存在。请用原来的管理工具启动。',
  'adoption.waiting-for-port': '正在等待 {app} 的端口 {port}，旧容器曾开放该端口',
  'adoption.port-closed':
    '{app} 的旧容器曾开放端口 {port}，但新容器未在 {duration} 内开放它。{listening}。如需等待更久，请运行：shoal adopt {project} --healthy-deadline 15m',
  'adoption.downtime': '停机 {duration}',
  'adoption.kept':
    '堆栈“{stack}”还有旧容器。可用“shoal adopt --undo {stack}”启动它们，或用“shoal adopt --remove-old {stack}”删除它们。',
  'adoption.starts-here': '被接管的堆栈在 {host} 上启动',
  'adoption.stays-here': '它必须留在 {host} 上，Shoal 之外的容器在那里通过 {networks} 访问它',
  'adoption.restarted':
    '旧容器 {container} 在 {host} 上被再次启动。由于堆栈“{stack}”使用相同的数据，Shoal 已将其终止。请关闭启动它的程序，例如 systemd 单元、cron 任务或 Coolify。',
  'adoption.unfinished': '{project} 在 {host} 上的旧容器已停止，而堆栈“{stack}”没有应用。',
  'adoption.cut-off': '{app} 已不在 {host} 上运行，因此 Docker 网络 {networks} 上的容器无法访问它。',
  'adoption.proxy-has-ports':
    '{proxy} 占用了 {host} 的 80 和 443 端口，因此该主机无法提供 {count} 条路由。请接管它后面的项目，或将其停止。',
} as const;
