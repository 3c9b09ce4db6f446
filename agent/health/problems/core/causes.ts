import { bySeverity, type ProblemKind, type Severity } from '../../../../protocol/health/problem-kinds.ts';

/** What decides whether one problem causes another. */
interface Related {
  readonly kind: ProblemKind;
  readonly severity: Severity;
  readonly subject?: string;
  readonly key?: string;
  readonly stack?: string | undefined;
  readonly app?: string | undefined;
  readonly hostId?: string | undefined;
  readonly affects?: readonly string[] | undefined;
  readonly explains?: readonly Pick<Related, 'kind' | 'stack' | 'key'>[];
  readonly at?: string;
}

/** Among the problems of one app or disk, each of these explains the later ones. */
const APP_CHAIN: readonly ProblemKind[] = [
  'app.missing-reference',
  'app.out-of-memory',
  'app.crash-loop',
  'app.down',
  'app.degraded',
  'role.vacant',
  'route.failing',
  'route.errors',
];
const CHAINS: readonly (readonly ProblemKind[])[] = [
  APP_CHAIN,
  ['app.out-of-memory', 'app.memory'],
  ['disk.full', 'disk.filling'],
];

/** Among the problems of one host or backup target, each of these has the first of its causes that is listed. */
const CAUSES_OF_KIND: Readonly<Partial<Record<ProblemKind, readonly ProblemKind[]>>> = {
  'backup.prune-failed': ['backup.damaged', 'backup.check-failed'],
  'image.store-full': ['disk.full'],
};

export const isHostDown = ({ kind }: { readonly kind: string }): boolean =>
  ['host.lost', 'host.shut-down', 'host.agent-down', 'host.docker-down'].includes(kind);

const placeOf = ({ stack, app, hostId, key }: Related): string => (app ? `${stack}/${app}` : `${hostId} ${key}`);

/** The routes of several stacks can share a certificate, whose name is the key. */
const identityOf = ({ kind, stack, key }: Pick<Related, 'kind' | 'stack' | 'key'>): string =>
  kind === 'certificate.failed' ? `${kind} ${key}` : `${kind} ${stack} ${key}`;

/** Returns a function that lists the problems of the same app or disk that explain a problem, the deepest first. */
export function earlierInChain<T extends Related>(all: readonly T[]): (problem: T) => T[] {
  const byPlace = Map.groupBy(all, placeOf);
  return (problem) =>
    CHAINS.flatMap((chain) => chain.slice(0, Math.max(0, chain.indexOf(problem.kind)))).flatMap(
      (kind) => byPlace.get(placeOf(problem))?.filter((each) => each.kind === kind) ?? [],
    );
}

/** Returns `STACK/APP` of what an app needs. */
type Dependencies = (stack: string, app: string) => readonly string[];

/**
 * Groups problems by their root cause: a host that is down, a backup target, a volume, a deploy, an app that others depend on, or a crash.
 * Each problem is in exactly one group, and each key is in its own.
 */
export function groupByCause<T extends Related>(all: readonly T[], dependenciesOf: Dependencies): Map<T, T[]> {
  const causesOf = causesAmong(all, dependenciesOf);
  return Map.groupBy(all, (problem) => causesOf(problem).at(-1) ?? problem);
}

/** Returns the severity of each problem, which is that of its worst effect if that is higher. */
export function severitiesOf<T extends Related>(all: readonly T[], dependenciesOf: Dependencies): Map<T, Severity> {
  const causesOf = causesAmong(all, dependenciesOf);
  const severities = new Map<T, Severity>();
  for (const problem of all.toSorted(bySeverity))
    for (const each of [problem, ...causesOf(problem)])
      if (!severities.has(each)) severities.set(each, problem.severity);
  return severities;
}

/** Returns a function that lists the cause of a problem, the cause of that, and so on. */
function causesAmong<T extends Related>(all: readonly T[], dependenciesOf: Dependencies): (problem: T) => T[] {
  const earlierOf = earlierInChain(all);
  const downHosts = new Map(all.filter(isHostDown).map((each) => [each.hostId, each]));
  const downApps = new Map(all.filter(({ kind }) => kind === 'app.down').map((each) => [placeOf(each), each]));
  const affecting = new Map<string, T>(
    all.flatMap((each) => (each.affects ?? []).map((app) => [`${each.stack}/${app}`, each])),
  );
  const explaining = new Map(all.flatMap((each) => (each.explains ?? []).map((effect) => [identityOf(effect), each])));

  const bySubject = new Map(all.map((each) => [`${each.kind} ${each.subject}`, each]));
  const ofSameSubject = ({ kind, subject }: T) =>
    CAUSES_OF_KIND[kind]?.flatMap((cause) => bySubject.get(`${cause} ${subject}`) ?? [])[0];

  function causeOf(problem: T): T | undefined {
    const { kind, stack, app, hostId, at } = problem;
    const named = explaining.get(identityOf(problem));
    if (named) return named;
    // Any other failure outlasts its cause, and may have lost data.
    if (at !== undefined || isHostDown(problem)) return undefined;
    // A full disk is no effect of a host that is down. It may be the reason.
    const direct =
      (kind.startsWith('disk.') ? undefined : downHosts.get(hostId)) ?? earlierOf(problem)[0] ?? ofSameSubject(problem);
    if (direct || !stack || !app || !APP_CHAIN.includes(kind)) return direct;
    return affecting.get(placeOf(problem)) ?? dependenciesOf(stack, app).flatMap((each) => downApps.get(each) ?? [])[0];
  }

  return (problem) => {
    const path = [problem];
    for (let cause = causeOf(problem); cause !== undefined; cause = causeOf(cause)) {
      // Apps that need each other have no root.
      if (path.includes(cause)) return [];
      path.push(cause);
    }
    return path.slice(1);
  };
}
