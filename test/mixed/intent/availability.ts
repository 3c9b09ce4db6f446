// In a healthy mesh, an app keeps serving unless a request has said that it would not. Such a request opens a permit `downtime`.
// Containers also serve while their agent is down, so such a fault excuses only the visits through that host.

import { labelKeys } from '../../../agent/workloads/runtime/labels.ts';
import type { Run } from '../run.ts';
import { APPS_WITH_VOLUMES, appOf, isTemporary } from '../test-app.ts';
import type { DockerContainer, Target } from '../world.ts';

/** Every member has followed a request after this long. */
const FOLLOW_MS = 3_000;
/** A crash undoes a deploy within this time. */
const CRASH_MS = 60_000;

/**
 * Checks whether a request, a crash or a fault may have stopped an app since some time.
 *
 * @param via the member through which it is visited
 */
function mayBeDown({ permits, mesh, intent, world }: Run, app: string, sinceMs: number, via?: string): boolean {
  const [stack = ''] = app.split('/');
  return (
    isTemporary(stack) ||
    !(via ? mesh.wasHealthyFor(via, sinceMs, world.nowMs()) : mesh.wasHealthy(sinceMs, world.nowMs())) ||
    intent.hasCrashedSince(stack, sinceMs - CRASH_MS) ||
    permits.find('downtime', app, sinceMs - FOLLOW_MS, world.nowMs()).length > 0
  );
}

/** Judges a request of a visitor that has failed, although the one before it through the same member was served. */
export async function checkFailedVisit(
  run: Run,
  host: string,
  { stack, app, domain }: Target,
  servedMs: number,
): Promise<void> {
  const path = `${stack}/${app}`;
  // An automatic failover stops the writers on a host whose agent is down, and a database needs its agent to name the primary.
  const via =
    domain !== undefined && !(APPS_WITH_VOLUMES.includes(app) && run.layout.features.includes('standbys'))
      ? host
      : undefined;
  if (mayBeDown(run, path, servedMs, via)) return run.journal.count('visit fails as expected');
  // A deploy may have removed the route, and a first deploy that fails removes its app.
  const routes = await run.client('admin', host).list('listRoutes', { query: { stack, app } });
  if (domain !== undefined && !routes.some(({ urls }) => urls.some((url) => URL.parse(url)?.hostname === domain)))
    return;
  const { state } = (await run.client('admin', host).get('getApp', { params: { stack, app } })) ?? {};
  if (state !== 'active' || (await wasRemoved(run, stack, app, servedMs)) || mayBeDown(run, path, servedMs, via))
    return;
  const work = run.mesh.running.map(({ kind }) => kind).sort();
  run.journal.fail(
    'visitors are served',
    `a request fails during [${[...new Set(work)]}]`,
    `${domain ?? path} has failed through ${host}`,
  );
}

/**
 * Checks whether a deploy has removed an app since some time. The next deploy may have created it again already.
 * It asks every member, because a container can stop before all of them know of the removal.
 */
async function wasRemoved(run: Run, stack: string, app: string, sinceMs: number): Promise<boolean> {
  const found = await Promise.all(
    run.members.map((host) => run.client('admin', host).get('getApp', { params: { stack, app } })),
  );
  return found.some(
    (each) => each !== undefined && (each.state === 'deleting' || Date.parse(each.createdAt) > sinceMs),
  );
}

/** Returns a check that no app loses more replicas than users have allowed with `maxUnavailable`, which is 0 by default. */
export function watchReplicas(run: Run): (containers: readonly DockerContainer[]) => Promise<void> {
  const { world, permits, journal } = run;
  let last = new Map<string, number>();
  let lastAvailable: readonly DockerContainer[] = [];
  let lookedAtMs = 0;
  return async (containers) => {
    const [before, sinceMs] = [last, lookedAtMs];
    const available = containers.filter(
      ({ isRunning, isStarting, labels }) => isRunning && !isStarting && labels[labelKeys.app],
    );
    last = new Map(
      Map.groupBy(available, appOf)
        .entries()
        .map(([app, replicas]) => [app, replicas.length]),
    );
    const earlier = lastAvailable;
    lastAvailable = available;
    lookedAtMs = world.nowMs();
    for (const [path, count] of before) {
      const left = last.get(path) ?? 0;
      if (left >= count || mayBeDown(run, path, sinceMs)) continue;
      const [stack = '', app = ''] = path.split('/');
      const { mode = 'replicated', deployments: [deployment] = [] } =
        (await run.admin().get('getApp', { params: { stack, app } })) ?? {};
      if (mode !== 'replicated' || deployment === undefined) continue;
      const wanted = Math.min(deployment.replicas, deployment.rollout?.from.replicas ?? deployment.replicas);
      const allowed = permits.find('unavailable', path, sinceMs).length > 0 ? 1 : 0;
      if (deployment.rollout !== undefined) journal.count('replicas counted during a rollout');
      // Another user may have scaled the app up since the replica was stopped.
      const changesWithin = (ms: number) =>
        permits.find('stop', path, sinceMs).filter(({ fromMs }) => fromMs > sinceMs - ms).length;
      // A canary and the container that it will replace are one replica.
      const numbers = new Set(
        earlier.flatMap((each) => (appOf(each) === path ? [each.labels[labelKeys.replica]] : [])),
      );
      const isRaised = changesWithin(numbers.size < wanted ? CRASH_MS : 0) > 1;
      const isShort = left < wanted - allowed && !isRaised;
      if (isShort && !(await wasRemoved(run, stack, app, sinceMs)) && !mayBeDown(run, path, sinceMs))
        journal.fail(
          'visitors are served',
          'too few replicas are available',
          `${path} went from ${count} to ${left} of ${wanted}. Its rollout: ${JSON.stringify(deployment.rollout)}`,
        );
    }
  };
}
