/** English templates for the built-in alerts of `agent/health/problems`. */
export const alerts = {
  'alerts.disk-full':
    'The disk of {path} on {host} is {percent}% full, with {free} left. Free some space or enlarge the disk',
  'alerts.disk-surging':
    'The disk of {path} on {host} will be full in about {minutes} {minutes|minute|minutes}, with {free} left',
  'alerts.inodes-surging':
    'The disk of {path} on {host} will run out of inodes in about {minutes} {minutes|minute|minutes}. Find the app that creates many files',
  'alerts.inodes-full':
    'The disk of {path} on {host} has used {percent}% of its inodes. Delete small files that are no longer needed',
  'alerts.disk-filling':
    'The disk of {path} on {host} will be full in about {hours} {hours|hour|hours}, with {free} left',
  'alerts.inodes-filling':
    'The disk of {path} on {host} will run out of inodes in about {hours} {hours|hour|hours}. Find the app that creates many files',
  'alerts.host-memory':
    'Host {host} uses {percent}% of its memory, so the kernel may kill processes. Move or limit the largest apps',
  'alerts.crash-loop': 'App {app} keeps crashing on {host}: {count} {count|time|times} within 10 minutes ({reason})',
  'alerts.sidecar-exited': 'a sidecar exited',
  'alerts.unhealthy': 'its health check failed',
  'alerts.out-of-memory': 'App {app} was killed on {host} because it ran out of memory',
  'alerts.app-memory': 'App {app} uses {percent}% of its memory limit of {limit} on {host}, and is killed at 100%',
  'alerts.route-errors': 'Route {route} fails {percent}% of its requests',
  'alerts.clock': 'Host {host} has a wrong clock: {reason}',
  'alerts.upgrade-paused': 'The upgrade of the mesh has stopped: {reason}',
  'alerts.overdue': 'The {operation} has kept apps stopped for 10 minutes without progress',
} as const;
