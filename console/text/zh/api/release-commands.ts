export const releaseCommands = {
  'release-commands.runs': '“{name}”的发布命令将在服务变更之前，作为任务 {job} 运行。',
  'release-commands.runs-after': '“{name}”的发布命令将在 {names} 之后、其他服务之前，作为任务 {job} 运行。',
  'release-commands.runs-without':
    '“{name}”的发布命令不带边车容器、初始化容器和按主机划分的卷，因此运行时没有 {names}。',
  'release-commands.name-taken':
    '“{name}”的发布命令作为任务 {job} 运行，但另一个应用已使用该名称。请重命名或删除该应用。',
  'release-commands.needs-upgrade': '部分主机不支持发布命令。请升级：shoal mesh upgrade',
  'release-commands.refused': '“{name}”的发布命令无法与其副本同时运行：{reason}',
  'release-commands.timeout-alone': '该服务没有发布命令。',
  'release-commands.logs': '输出：shoal job logs {job}',
  'release-commands.failed': '“{name}”的发布命令失败：{reason}',
  'release-commands.unhealthy': '{names} 未达到健康状态，因此命令未启动。请检查：shoal stack show {group}',
  'release-commands.unknown': '命令可能已完成，也可能仍在运行，因此没有再次启动。再次部署前请检查其结果。',
  'release-commands.timed-out': '如果需要更多时间，请在 x-shoal 中设置 releaseTimeout。',
  'release-commands.undeclared': '命令运行时 {names} 尚未启动。如果需要其中的服务，请将其加入“{name}”的 depends_on。',
  'release-commands.full-output': '查看完整输出：shoal job logs {job} {id}',
  'release-commands.would-skip':
    '{group}/{name} 的新镜像需要“{service}”的发布命令，该命令只在部署堆栈时运行。请用 shoal stack deploy {group} 部署新镜像，或让堆栈跟随其 git 仓库。如需更换镜像而不运行该命令，请使用 shoal upgrade --skip-release。',
} as const;
