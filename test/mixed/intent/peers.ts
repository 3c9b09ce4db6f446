// From docs/reference/deploy-rules.md: peers that are up are replaced one at a time. `db` and `db2` of a stack are peers
// while each has one replica, and both have an image of the same repository.

import type { Run } from '../run.ts';
import { appOf } from '../test-app.ts';
import type { DockerContainer } from '../world.ts';

const PEERS: Readonly<Record<string, string>> = { db: 'db2', db2: 'db' };

const repositoryOf = ({ request }: DockerContainer) => request?.image.replace(/(:[^/]*|@.*)$/, '');

/** Returns a check that no rollout removes the container of a peer while the rollout of the other has that one down. */
export function watchPeers(run: Run): (containers: readonly DockerContainer[]) => Promise<void> {
  const { world, journal, mesh, intent } = run;
  /** The apps whose container a rollout has removed while it was up, until they are up again. */
  const replaced = new Map<
    string,
    { readonly operationId: string; readonly old: DockerContainer; readonly atMs: number }
  >();
  let wereUp: readonly DockerContainer[] = [];
  const rolloutOf = async (path: string) => {
    const [stack = '', app = ''] = path.split('/');
    const [deployment] = (await run.admin().get('getApp', { params: { stack, app } }))?.deployments ?? [];
    return deployment?.replicas === 1 && deployment.rollout !== undefined ? deployment.operationId : undefined;
  };
  const judge = async (old: DockerContainer, up: readonly DockerContainer[]) => {
    const [stack = '', app = ''] = appOf(old).split('/');
    // A container that was only stopped, by a user or for a backup, is still there.
    const isRemoved = (await world.containers()).every(({ engineId }) => engineId !== old.engineId);
    const operationId = isRemoved ? await rolloutOf(appOf(old)) : undefined;
    if (operationId === undefined) return;
    replaced.set(appOf(old), { operationId, old, atMs: world.nowMs() });
    const peer = `${stack}/${PEERS[app]}`;
    if (up.some((each) => appOf(each) === peer)) journal.count('a peer is replaced while the other is up');
    const other = replaced.get(peer);
    if (other === undefined || repositoryOf(other.old) !== repositoryOf(old)) return;
    if (!mesh.wasHealthy(other.atMs, world.nowMs()) || intent.hasCrashedSince(stack, other.atMs)) return;
    if ((await rolloutOf(peer)) === other.operationId)
      journal.fail('visitors are served', 'two peers are replaced together', `${appOf(old)} and ${peer}`);
  };
  return async (containers) => {
    const up = containers.filter((each) => each.isRunning && !each.isStarting && /\/db2?$/.test(appOf(each)));
    const gone = wereUp.filter((old) => up.every((each) => appOf(each) !== appOf(old)));
    wereUp = up;
    for (const each of up) replaced.delete(appOf(each));
    for (const old of mesh.isHealthy ? gone : []) await judge(old, up);
  };
}
