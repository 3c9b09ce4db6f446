/** Most severe first. A problem of the severity `info` is expected, and causes no alert. */
export const severities = ['critical', 'warning', 'info'] as const;
export type Severity = (typeof severities)[number];

/** The severity of each kind of problem, unless it has a worse effect. */
export const problemKinds = {
  'adoption.cut-off': 'critical',
  'adoption.old-container': 'warning',
  'adoption.proxy': 'warning',
  'adoption.unfinished': 'warning',
  'app.apart': 'warning',
  'app.crash-loop': 'warning',
  'app.degraded': 'warning',
  'app.down': 'critical',
  'app.memory': 'warning',
  'app.missing-reference': 'warning',
  'app.out-of-memory': 'warning',
  'app.unknown': 'warning',
  'archive.failing': 'warning',
  'archive.gap': 'warning',
  'backup.check-failed': 'warning',
  'backup.damaged': 'critical',
  'backup.data-lost': 'warning',
  'backup.overdue': 'warning',
  'backup.prune-failed': 'warning',
  'backup.unreachable': 'warning',
  'build.failed': 'warning',
  'certificate.expiring': 'warning',
  'certificate.failed': 'warning',
  'controller.failing': 'warning',
  'database.mismatch': 'critical',
  'database.replica-missing': 'warning',
  'database.writes-wait': 'critical',
  'deploy.failed': 'warning',
  'deploy.paused': 'warning',
  'deploy.waiting': 'warning',
  'disk.filling': 'warning',
  'disk.full': 'critical',
  'dns.delegation': 'critical',
  'dns.name-servers': 'warning',
  'drill.failed': 'warning',
  'drill.leftover': 'warning',
  'drill.missed': 'warning',
  'floating.conflict': 'critical',
  'floating.duplicate': 'critical',
  'floating.unheld': 'critical',
  'git.unreadable': 'warning',
  'host.agent-down': 'critical',
  'host.clock': 'warning',
  'host.cordoned': 'info',
  'host.docker-down': 'critical',
  'host.lost': 'critical',
  'host.memory': 'warning',
  'host.network': 'critical',
  'host.proxy': 'critical',
  'host.shut-down': 'warning',
  'image.bucket': 'warning',
  'image.replication': 'warning',
  'image.store-full': 'warning',
  'job.failed': 'warning',
  'maintenance.failed': 'warning',
  'maintenance.stuck': 'critical',
  'mesh.catalog-full': 'warning',
  'mesh.check-failed': 'warning',
  'mesh.paused': 'warning',
  'mesh.restoring': 'warning',
  'notification.failing': 'warning',
  'operation.failed': 'info',
  'pool.failing': 'warning',
  'role.conflict': 'warning',
  'role.vacant': 'critical',
  'route.bypassed': 'info',
  'route.errors': 'warning',
  'route.failing': 'critical',
  'route.no-host': 'critical',
  'route.skipped': 'warning',
  'stack.expiry-waiting': 'warning',
  'standby.degraded': 'warning',
  'standby.stale': 'warning',
  'volume.diverged': 'warning',
  'volume.failed-over': 'warning',
  'volume.failover-blocked': 'warning',
  'volume.fenced': 'warning',
  'volume.split-brain': 'critical',
  'volume.unavailable': 'warning',
} as const satisfies Record<string, Severity>;

export type ProblemKind = keyof typeof problemKinds;

export const isProblemKind = (kind: string): kind is ProblemKind => Object.hasOwn(problemKinds, kind);

/** Sorts the most severe problems first. */
export const bySeverity = (a: { readonly severity: Severity }, b: { readonly severity: Severity }): number =>
  severities.indexOf(a.severity) - severities.indexOf(b.severity);

/** Checks whether a problem is neither expected nor silenced. */
export const needsAttention = (problem: { readonly severity: Severity; readonly silencedUntil?: string }): boolean =>
  problem.severity !== 'info' && problem.silencedUntil === undefined;
