export const releaseCommands = {
  'release-commands.runs': '“{name}”的发布命令将在应用变更之前，作为任务 {job} 运行。',
  'release-commands.runs-after': '“{name}”的发布命令将在 {names} 之后、其他应用之前，作为任务 {job} 运行。',
  'release-commands.runs-without':
    '“{name}”的发布命令不带边车容器、初始化容器和按主机划分的卷，因此运行时没有 {names}。',
  'release-commands.name-taken':
    '“{name}”的发布命令作为任务 {job} 运行，但另一个应用已使用该名称。请重命名或删除该应用。',
  'release-commands.refused': '“{name}”的发布命令无法与其副本同时运行：{reason}',
  'release-commands.timeout-alone': '该应用没有发布命令。',
  'release-commands.logs': '输出：shoal job logs {job}',
  'release-commands.failed': '“{name}”的发布命令失败：{reason}',
  'release-commands.unhealthy': '{names} 未达到健康状态，因此命令未启动。请检查：shoal stack show {stack}',
  'release-commands.unknown': '命令可能已完成，也可能仍在运行，因此没有再次启动。再次部署前请检查其结果。',
  'release-commands.timed-out': '如果需要更多时间，请在 x-shoal 中设置 releaseCommandTimeout。',
  'release-commands.undeclared': '命令运行时 {names} 尚未启动。如果需要其中的应用，请将其加入“{name}”的 depends_on。',
  'release-commands.full-output': '查看完整输出：shoal job logs {job} {id}',
  'release-commands.snapshot-invalid': '应为 true、false，或只含“keep”（1 到 {max} 的数字）的映射。',
  'release-commands.snapshot-planned': '如果堆栈有数据，将在“{name}”的发布命令之前为其创建快照。',
  'release-commands.snapshot-waiting': '等待创建快照：{reason}',
  'release-commands.snapshot-taking': '正在创建快照 {id}',
  'release-commands.snapshot-taken': '已创建快照 {id}',
  'release-commands.snapshot-skipped': '堆栈原本没有数据，未创建快照',
  'release-commands.notes': '{notes*；}',
  'release-commands.snapshot-failed': '命令未启动，因为之前的快照失败：{reason}',
  'release-commands.restore': '如需恢复“{name}”的发布命令运行之前的数据，请运行：shoal stack restore {stack} {id}',
  'release-commands.would-skip':
    '{stack}/{name} 的新镜像需要“{app}”的发布命令，该命令只在部署堆栈时运行。请用 shoal stack deploy {stack} 部署新镜像，或让堆栈跟随其 git 仓库。如需更换镜像而不运行该命令，请使用 shoal upgrade --skip-release-command。',
} as const;
