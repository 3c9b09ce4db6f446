/** The kinds of alerts and failures that a channel can get, by the part before the dot. */
const kindsBySubject = {
  app: ['crash-loop', 'degraded', 'down', 'memory', 'out-of-memory'],
  backup: ['check-failed', 'damaged', 'failed', 'missed', 'partial', 'prune-failed'],
  build: ['failed'],
  certificate: ['expiring'],
  controller: ['failing'],
  deploy: ['failed', 'waiting'],
  disk: ['filling', 'full'],
  dns: ['delegation', 'name-servers'],
  drill: ['failed', 'leftover', 'missed'],
  floating: ['conflict', 'duplicate', 'unheld'],
  host: ['clock', 'lost', 'memory', 'shut-down', 'unhealthy'],
  job: ['failed'],
  maintenance: ['failed', 'stuck'],
  pool: ['failing'],
  route: ['errors'],
  snapshot: ['failed', 'overdue'],
  standby: ['degraded', 'stale'],
  volume: ['failed-over', 'failover-blocked', 'fenced'],
};

export const ALERT_KINDS: readonly string[] = Object.entries(kindsBySubject).flatMap(([subject, names]) =>
  names.map((name) => `${subject}.${name}`),
);
