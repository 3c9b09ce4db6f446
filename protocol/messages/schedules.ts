/** Messages of backup schedules. */
export const schedules = {
  'schedules.admins-lower': 'Only a mesh admin can lower the retention of a stack that has off-site backups.',
  'schedules.host-paths': 'Only the schedule of the whole mesh can back up host paths, and only to an off-site place.',
  'schedules.needs-stack': 'Only the schedule of a stack can have drills, or select parts of the data. Name a stack.',
  'schedules.still-running': 'The previous backup is still running. Check it with: shoal op show {id}',
  'schedules.overdue': 'A backup of stack {stack} is overdue',
  'schedules.mesh-overdue': 'A backup of the mesh is overdue',
  'schedules.kept-fewer':
    'Stack {stack} keeps only {count} default {count|backup|backups}, because more do not fit. To keep more, free disk space, or ask a mesh admin to raise the disk budget of default backups.',
  'schedules.low-space': 'The backups of stack {stack} will soon no longer fit in the mesh',
  'schedules.room-left':
    'Even without the old backups that Shoal may delete, {host} leaves only {left} for the next one.',
  'schedules.fix-low-space':
    'Free disk space, raise the budget with "shoal setting set default-backups --budget-percent", or back up the stack to an off-site target.',
  'schedules.daily':
    'The data is backed up daily in the mesh, which pauses its apps for at most {seconds} s (to turn this off: shoal backup schedule {stack} --off).',
  'schedules.one-host':
    'With one host, backups do not survive the loss of that host or its disk. Add a host or an off-site target.',
  'schedules.expiring':
    'Its automatic backups in the mesh are deleted in {days} days. List them with: shoal backup ls {stack}',
  'schedules.event-changed': 'Backup schedule changed',
} as const;
