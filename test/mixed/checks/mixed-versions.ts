import { labelKeys } from '../../../agent/workloads/runtime/labels.ts';
import type { Run } from '../run.ts';

/** A proxy has followed a change of the catalog after this long in a healthy mesh. */
const FOLLOW_MS = 3_000;

/** Returns a check that a proxy tries a 404 on another version during a rolling update, and at no other time. */
export function watchMixedVersions(run: Run): () => Promise<void> {
  const { world, mesh, journal } = run;
  let wrongSince = new Map<string, number>();
  return async () => {
    const wrong = new Map<string, number>();
    const containers = new Map(
      (await world.containers()).map(({ labels }) => [labels[labelKeys.address], labels] as const),
    );
    for (const host of mesh.isHealthy ? run.members : [])
      for (const { id, backend } of world.proxyRoutes(host)) {
        const replicas = backend.endpoints
          .map(({ address }) => containers.get(address))
          .filter((each) => each !== undefined);
        const hasSeveral = new Set(replicas.map((labels) => labels[labelKeys.version])).size > 1;
        const isTried = backend.mixedVersions !== undefined;
        const params = { stack: replicas[0]?.[labelKeys.stack] ?? '', app: replicas[0]?.[labelKeys.app] ?? '' };
        const app = (hasSeveral || isTried) && params.app && (await run.admin().get('getApp', { params }));
        if (!app) continue;
        const rollouts = app.deployments.flatMap(({ rollout }) => rollout ?? []);
        const isRolling =
          rollouts.length > 0 && rollouts.every(({ strategy, holdAt }) => strategy === 'rolling' && !holdAt);
        if (isTried) journal.count('404 is tried on another version');
        if (isTried === isRolling) continue;
        const kind = isTried ? 'retry outside a rolling update' : 'no retry in a rolling update';
        const key = `${host} ${id} ${kind}`;
        const sinceMs = wrongSince.get(key) ?? world.nowMs();
        wrong.set(key, sinceMs);
        if (world.nowMs() - sinceMs > FOLLOW_MS)
          journal.fail('pages keep their assets', kind, `${host} has ${JSON.stringify(backend)}`);
      }
    wrongSince = wrong;
  };
}
