/** Messages of drills. */
export const drills = {
  'drills.interrupted':
    'The drill was stopped, because the mesh is being restored or the stack can no longer be drilled.',
  'drills.too-often': 'Scheduled drills must be at least one hour apart, because each downloads all data of the stack.',
  'drills.partial': 'The backup is partial. It lacks: {names}. See why with: shoal backup show {backup}',
  'drills.not-backed-up':
    'A drill cannot restore these NFS volumes, plugin volumes or host paths: {names}. To use empty volumes instead, run shoal backup drill --allow-missing.',
  'drills.no-data':
    'The backup has no data of this stack or of one of its databases, so a drill would prove nothing. Check it with: shoal backup show {backup}',
  'drills.unchecked': 'No health check has passed in these apps, so the drill proves little about them: {names}.',
  'drills.too-slow': 'The drill did not end within {hours} hours. Try a restore with shoal restore --as.',
  'drills.failed': 'The last drill of stack {stack} failed: {reason}',
  'drills.missed':
    'The drill of stack {stack} that was due at {at} did not start in time. Check it with: shoal backup drill {stack} --history',
  'drills.leftover':
    'A drill, table restore or update of stack {stack} has not been able to remove its copy. Shoal keeps trying. Check that all hosts are healthy with: shoal host ls',
  'drills.event-started': 'Drill of stack {stack} requested',
  'drills.no-backup': 'Stack "{stack}" has no such backup. Take one with: shoal backup create {stack}',
  'drills.waiting': 'waiting for other drills and trials to end',
  'drills.empty': 'These started empty, because the backup has no data of them: {names}.',
} as const;
