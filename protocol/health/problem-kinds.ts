/** Most severe first. A problem of the severity `info` is expected, and causes no alert. */
export const severities = ['critical', 'warning', 'info'] as const;
export type Severity = (typeof severities)[number];

/** The severity of each kind of problem, and the command that helps with it. `{}` stands for the problem's subject. */
export const problemKinds = {
  'adoption.cut-off': ['critical', 'shoal restart {}'],
  'adoption.old-container': ['warning', 'shoal adopt --remove-old {}'],
  'adoption.proxy': ['warning', 'ssh {} shoal adopt'],
  'adoption.unfinished': ['warning', 'shoal adopt --undo {}'],
  'app.apart': ['warning', 'shoal ps {}'],
  'app.crash-loop': ['warning', 'shoal logs {}'],
  'app.degraded': ['warning', 'shoal ps {}'],
  'app.down': ['critical', 'shoal app show {}'],
  'app.memory': ['warning', 'shoal deploy {} --from latest --memory SIZE'],
  'app.missing-reference': ['warning', 'shoal app show {}'],
  'app.out-of-memory': ['warning', 'shoal deploy {} --from latest --memory SIZE'],
  'app.unknown': ['warning', 'shoal ps {}'],
  'archive.failing': ['warning', 'shoal db show {}'],
  'archive.gap': ['warning', 'shoal db show {}'],
  'backup.check-failed': ['warning', 'shoal backup target show {}'],
  'backup.damaged': ['critical', 'shoal backup target show {}'],
  'backup.overdue': ['warning', 'shoal backup create {}'],
  'backup.prune-failed': ['warning', 'shoal backup target show {}'],
  'build.failed': ['warning', 'shoal build ls'],
  'certificate.expiring': ['warning', 'shoal cert ls'],
  'certificate.failed': ['warning', 'shoal cert retry'],
  'controller.failing': ['warning', 'ssh {} journalctl -u shoal'],
  'database.mismatch': ['critical', 'shoal db show {}'],
  'database.replica-missing': ['warning', 'shoal ps {}'],
  'database.writes-wait': ['critical', 'shoal ps {}'],
  'deploy.failed': ['warning', 'shoal stack history {}'],
  'deploy.paused': ['warning', 'shoal op ls'],
  'deploy.waiting': ['warning', 'shoal stack deploy {}'],
  'disk.filling': ['warning', 'shoal host df {}'],
  'disk.full': ['critical', 'shoal host df {}'],
  'dns.delegation': ['critical', 'shoal dns check {}'],
  'dns.name-servers': ['warning', 'shoal dns check {}'],
  'drill.failed': ['warning', 'shoal backup drill {} --history'],
  'drill.leftover': ['warning', 'shoal backup drill {} --history'],
  'drill.missed': ['warning', 'shoal backup drill {} --history'],
  'floating.conflict': ['critical', 'shoal network floating ls'],
  'floating.duplicate': ['critical', 'shoal network floating ls'],
  'floating.unheld': ['critical', 'shoal network floating ls'],
  'git.unreadable': ['warning', 'shoal stack show {}'],
  'host.agent-down': ['critical', 'ssh {} systemctl restart shoal'],
  'host.clock': ['warning', 'ssh {} timedatectl'],
  'host.cordoned': ['info', 'shoal host uncordon {}'],
  'host.docker-down': ['critical', 'ssh {} systemctl restart docker'],
  'host.lost': ['critical', 'shoal host show {}'],
  'host.memory': ['warning', 'shoal top'],
  'host.network': ['critical', 'ssh {} journalctl -u shoal-network'],
  'host.proxy': ['critical', 'ssh {} systemctl status shoal-ingress'],
  'host.shut-down': ['warning', 'shoal host show {}'],
  'image.bucket': ['warning', 'shoal image df'],
  'image.replication': ['warning', 'shoal image ls --replicated'],
  'image.store-full': ['warning', 'shoal image df'],
  'job.failed': ['warning', 'shoal job ls {}'],
  'maintenance.failed': ['warning', 'shoal op ls'],
  'maintenance.stuck': ['critical', 'shoal op ls'],
  'mesh.catalog-full': ['warning', 'shoal image ls'],
  'mesh.check-failed': ['warning', 'shoal doctor --bundle'],
  'mesh.paused': ['warning', 'shoal agent restore resume'],
  'mesh.restoring': ['warning', 'shoal agent restore show'],
  'notification.failing': ['warning', 'shoal notify ls'],
  'operation.failed': ['info', 'shoal op ls'],
  'pool.failing': ['warning', 'shoal host pool show {}'],
  'role.conflict': ['warning', 'shoal ps {}'],
  'role.vacant': ['critical', 'shoal logs {}'],
  'route.bypassed': ['info', 'shoal route ls {}'],
  'route.errors': ['warning', 'shoal route logs {} --status 5xx'],
  'route.failing': ['critical', 'shoal logs {}'],
  'route.no-host': ['critical', 'shoal setting set ingress --unset selector'],
  'route.skipped': ['warning', 'shoal route hosts'],
  'stack.expiry-waiting': ['warning', 'shoal host ls'],
  'standby.degraded': ['warning', 'shoal volume show {}'],
  'standby.stale': ['warning', 'shoal volume show {}'],
  'volume.diverged': ['warning', 'shoal volume show {}'],
  'volume.failed-over': ['warning', 'shoal volume ls {}'],
  'volume.failover-blocked': ['warning', 'shoal volume ls {}'],
  'volume.fenced': ['warning', 'shoal volume ls {}'],
  'volume.split-brain': ['critical', 'shoal volume show {}'],
  'volume.unavailable': ['warning', 'shoal volume show {}'],
} as const satisfies Record<string, readonly [Severity, next: string]>;

export type ProblemKind = keyof typeof problemKinds;

export const isProblemKind = (kind: string): kind is ProblemKind => Object.hasOwn(problemKinds, kind);

/** Sorts the most severe problems first. */
export const bySeverity = (a: { readonly severity: Severity }, b: { readonly severity: Severity }): number =>
  severities.indexOf(a.severity) - severities.indexOf(b.severity);

/** Checks whether a problem is neither expected nor silenced. */
export const needsAttention = (problem: { readonly severity: Severity; readonly silencedUntil?: string }): boolean =>
  problem.severity !== 'info' && problem.silencedUntil === undefined;
