export const schedules = {
  'schedules.admins-lower': '只有网格管理员才能缩短有异地备份的堆栈的保留期。',
  'schedules.host-paths': '只有整个网格的计划才能备份主机路径，且只能备份到异地位置。',
  'schedules.needs-stack': '只有堆栈的计划才能设置演练或选择部分数据。请指定堆栈。',
  'schedules.still-running': '上一次备份仍在进行。请检查：shoal op show {id}',
  'schedules.overdue': '堆栈 {stack} 的备份已逾期',
  'schedules.mesh-overdue': '网格的备份已逾期',
  'schedules.kept-fewer':
    '堆栈 {stack} 只保留 {count} 个默认备份，因为空间容纳不下更多。如需保留更多，请释放磁盘空间，或请网格管理员提高默认备份的磁盘预算。',
  'schedules.low-space': '网格即将容纳不下堆栈 {stack} 的备份',
  'schedules.room-left': '即使删除 Shoal 可删除的旧备份，{host} 也只能为下一次备份留出 {left}。',
  'schedules.fix-low-space':
    '请释放磁盘空间、用 "shoal setting set default-backups --budget-percent" 提高预算，或将堆栈备份到异地目标。',
  'schedules.daily':
    '数据每天在网格内备份，其应用最多暂停 {seconds} 秒（如需关闭：shoal backup schedule {stack} --off）。',
  'schedules.one-host': '只有一台主机时，备份无法抵御该主机或其磁盘的丢失。请添加主机或异地目标。',
  'schedules.expiring': '它在网格内的自动备份将在 {days} 天后删除。查看列表：shoal backup ls {stack}',
  'schedules.event-changed': '已更改备份计划',
};
