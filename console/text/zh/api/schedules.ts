export const schedules = {
  'schedules.admins-lower': '只有网格管理员才能缩短有异地备份的堆栈的保留期。',
  'schedules.host-paths': '只有整个网格的计划才能备份主机路径，且只能备份到异地位置。',
  'schedules.needs-stack': '只有堆栈的计划才能设置演练或选择部分数据。请指定堆栈。',
  'schedules.still-running': '上一次备份仍在进行。请检查：shoal op show {id}',
  'schedules.overdue': '堆栈 {stack} 的备份已逾期',
  'schedules.mesh-overdue': '网格的备份已逾期',
  'schedules.daily':
    '数据每天在网格内备份，其应用最多暂停 {seconds} 秒（如需关闭：shoal backup schedule {stack} --off）。',
  'schedules.one-host': '只有一台主机时，备份无法抵御该主机或其磁盘的丢失。请添加主机或异地目标。',
  'schedules.expiring': '它在网格内的自动备份将在 {days} 天后删除。查看列表：shoal backup ls {stack}',
  'schedules.event-changed': '已更改备份计划',
};
