// The reports of `scripts/try off` and `scripts/try on`.
import type { Api } from '../../agent/cli/client/api.ts';
import { count } from '../../agent/cli/view/format.ts';
import type { Container } from '../../protocol/schemas/foundation/host.ts';
import { appUrl, cluster, print, STACK, seconds, tryCommand, type Visit, visit, waitUntil } from './mesh.ts';
import { listProblemLines } from './tour.ts';

const VISIT_INTERVAL_MS = 200;
const VISIT_TIMEOUT_MS = 10_000;
/** How many requests show that the app works before the cut, and what it does after the mesh has reacted. */
const VISITS_AROUND = 10;
const RECOVERY_TIMEOUT_MS = 300_000;

const appOf = ({ stack, app }: Pick<Container, 'stack' | 'app'>) => `${stack}/${app}`;
const replicaOf = (container: Container) => `${appOf(container)}/${container.replica}`;

/** Visitors who load a page at a steady rate, whether or not earlier requests have ended. */
class Traffic {
  readonly #visits: Promise<Visit>[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor(url: URL) {
    this.#timer = setInterval(() => this.#visits.push(visit(url, VISIT_TIMEOUT_MS)), VISIT_INTERVAL_MS);
  }

  /** Waits until a few more requests have been sent. */
  async flow(): Promise<void> {
    const wanted = this.#visits.length + VISITS_AROUND;
    await waitUntil(RECOVERY_TIMEOUT_MS, async () => (this.#visits.length < wanted ? 'sending requests' : undefined));
  }

  /** Sends no more requests, and returns the outcomes in the order in which they were sent. */
  stop(): Promise<Visit[]> {
    clearInterval(this.#timer);
    return Promise.all(this.#visits);
  }
}

function describeTraffic(visits: readonly Visit[]): string[] {
  const failed = visits.filter(({ status }) => status !== 200);
  const causes = Object.entries(Object.groupBy(failed, ({ status }) => status)).map(
    ([status, each = []]) => `${each.length} with ${/^\d/.test(status) ? 'HTTP ' : ''}${status}`,
  );
  const slowestMs = Math.max(...visits.map(({ durationMs }) => durationMs));
  const detail = failed.length > 0 ? `: ${causes.join(', ')}` : `. The slowest took ${seconds(slowestMs)}`;
  return [
    `${failed.length} of ${count(visits.length, 'request')} failed${detail}.`,
    visits.at(-1)?.status === 200 ? 'The app works.' : 'The app does not work now.',
  ];
}

/** Sorts the replicas of a host into those that Shoal replaces, and those that wait for a volume on that host. */
async function listReplicas(api: Api, host: string) {
  const [containers, volumes, apps] = await Promise.all([
    api.list('listContainers'),
    api.list('listVolumes'),
    api.list('listApps'),
  ]);
  // Jobs and one-per-host apps have no replica that could move.
  const replicated = new Set(
    apps.filter(({ mode = 'replicated' }) => mode === 'replicated').map(({ stack, name }) => `${stack}/${name}`),
  );
  const running = containers.filter((each) => each.hostName === host && each.ready && replicated.has(appOf(each)));
  const volumeOf = ({ stack, app }: Container) =>
    volumes.find((each) => each.hostName === host && each.stack === stack && each.users.some((by) => by.app === app));
  return {
    movable: running.filter((container) => volumeOf(container) === undefined),
    waiting: running.flatMap((container) => {
      const volume = volumeOf(container);
      return volume === undefined ? [] : [{ container, volume: `${volume.stack}/${volume.name}` }];
    }),
  };
}

/** Cuts the power of a host under traffic, waits until the mesh has reacted, and prints what happened. */
export async function reportPowerCut(api: Api, host: string): Promise<void> {
  const { movable, waiting } = await listReplicas(api, host);
  const traffic = new Traffic(await appUrl(api));
  await traffic.flow();
  const cutMs = performance.now();
  const sinceCut = () => seconds(performance.now() - cutMs);
  await cluster('off', host);

  await waitUntil(RECOVERY_TIMEOUT_MS, async () => {
    const status = (await api.list('listHosts')).find(({ name }) => name === host)?.status;
    return status === 'dead' ? undefined : `the other hosts say that ${host} is ${status}`;
  });
  print(`After ${sinceCut()}, the other hosts agreed that ${host} is dead.`);

  const lost = new Set(movable);
  const haveMoved = await waitUntil(RECOVERY_TIMEOUT_MS, async () => {
    const ready = (await api.list('listContainers')).filter((each) => each.ready && each.hostStatus === 'alive');
    for (const container of lost) {
      const successor = ready.find((each) => replicaOf(each) === replicaOf(container));
      if (successor === undefined) continue;
      print(`After ${sinceCut()}, ${replicaOf(container)} had moved to ${successor.hostName}.`);
      lost.delete(container);
    }
    return lost.size === 0 ? undefined : `waiting for a replacement of ${[...lost].map(replicaOf).join(', ')}`;
  }).then(
    () => true,
    () => false,
  );
  if (movable.length === 0) print(`${host} had no replica that could move.`);
  for (const container of lost)
    print(`${replicaOf(container)} has not moved. To see why: ${tryCommand} shoal op why ${appOf(container)}`);
  for (const { container, volume } of waiting)
    print(`${replicaOf(container)} waits for ${host}, which has its volume ${volume}.`);
  if (waiting.length > 0)
    print(
      'Shoal never starts a replica on an empty volume in place of its data.',
      'With a standby copy, it would fail over instead: see docs/data/high-availability.md.',
    );

  await traffic.flow();
  print(...describeTraffic(await traffic.stop()));
  if (waiting.length > 0 || !haveMoved) print('', 'The mesh reports:', ...(await listProblemLines(api)));
}

/** Waits until the example's page loads, unless the example is gone or another host is still off. */
async function waitForPage(api: Api): Promise<void> {
  const url = await appUrl(api).catch(() => undefined);
  if (url === undefined || (await api.list('listHosts')).some(({ status }) => status !== 'alive')) return;
  await waitUntil(RECOVERY_TIMEOUT_MS, async () => {
    const { status } = await visit(url, VISIT_TIMEOUT_MS);
    return status === 200 ? undefined : `the app's page gives: ${status}`;
  });
}

/** Waits until a host that has booted is back and runs the replicas that have waited for it. */
export async function reportReturn(api: Api, host: string): Promise<void> {
  let running: Container[] = [];
  await waitUntil(RECOVERY_TIMEOUT_MS, async () => {
    const own = (await api.list('listHosts')).find(({ name }) => name === host);
    if (own?.health !== 'healthy') return `${host} is ${own?.health}`;
    running = (await api.list('listContainers')).filter((each) => each.hostName === host && each.wanted === 'running');
    const late = running.find(({ stack, ready }) => stack === STACK && !ready);
    return late && `${replicaOf(late)} is not ready`;
  });
  await waitForPage(api);
  print(`${host} is back, and runs ${running.map(replicaOf).join(', ') || 'no replica'}.`);
  print(`Replicas that have moved stay where they are. To spread them again: ${tryCommand} shoal host rebalance`);
}
