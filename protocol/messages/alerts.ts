/** English templates for the built-in alerts of `agent/health/notifications`. */
export const alerts = {
  'alerts.disk-full':
    'The disk of {path} on {host} is {percent}% full, with {free} left. Free some space or enlarge the disk. Check it with: shoal host df {host}',
  'alerts.disk-surging':
    'The disk of {path} on {host} will be full in about {minutes} {minutes|minute|minutes}, with {free} left. Check what is growing with: shoal host df {host}',
  'alerts.inodes-surging':
    'The disk of {path} on {host} will run out of inodes in about {minutes} {minutes|minute|minutes}. Find the app that creates many files. Check it with: shoal host df {host}',
  'alerts.inodes-full':
    'The disk of {path} on {host} has used {percent}% of its inodes. Delete small files that are no longer needed. Check it with: shoal host df {host}',
  'alerts.disk-filling':
    'The disk of {path} on {host} will be full in about {hours} {hours|hour|hours}, with {free} left. Check what is growing with: shoal host df {host}',
  'alerts.inodes-filling':
    'The disk of {path} on {host} will run out of inodes in about {hours} {hours|hour|hours}. Find the app that creates many files. Check it with: shoal host df {host}',
  'alerts.host-memory':
    'Host {host} uses {percent}% of its memory, so the kernel may kill processes. Move or limit the largest apps. Find them with: shoal top',
  'alerts.crash-loop':
    'App {app} keeps crashing on {host}: {count} {count|time|times} within 10 minutes ({reason}). Check it with: shoal logs {app}',
  'alerts.sidecar-exited': 'a sidecar exited',
  'alerts.unhealthy': 'its health check failed',
  'alerts.out-of-memory':
    'App {app} was killed on {host} because it ran out of memory. Raise its limit with: shoal deploy {app} --from latest --memory SIZE',
  'alerts.app-memory':
    'App {app} uses {percent}% of its memory limit of {limit} on {host}, and is killed at 100%. Raise the limit with: shoal deploy {app} --from latest --memory SIZE',
  'alerts.route-errors': 'Route {route} fails {percent}% of its requests. Check the app with: shoal logs {app}',
  'alerts.controller':
    'The controller {controller} on {host} keeps failing: {reason}. Check the host with: shoal doctor',
  'alerts.clock': 'Host {host} has a wrong clock: {reason}',
  'alerts.upgrade-paused': 'The upgrade of the mesh has stopped: {reason}. Check it with: shoal op show {operation}',
  'alerts.overdue':
    'The {operation} has kept apps stopped for 10 minutes without progress. Check it with: shoal op show {id}',
  'alerts.snapshot-overdue':
    'The scheduled snapshot of volume {volume} has not started. Check it with: shoal volume show {volume}',
} as const;
