import { canonicalJson } from '../../../agent/foundation/lib/core/canonical-json.ts';
import { labelKeys } from '../../../agent/workloads/runtime/labels.ts';
import type { Event } from '../../../protocol/schemas/foundation/event.ts';
import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import { itemsOf } from '../../framework/deploys.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';

/** The stack of every app in these tests. */
const STACK = 'team';
/** A generous timeout for a busy machine. It only ends a failing test and is not a speed assertion. */
export const DEADLINE_MS = 60_000;

/** A replica as its Docker engine reports it. */
export interface Replica {
  readonly host: string;
  readonly engineId: string;
  readonly number: number;
  readonly state: string;
  readonly startedAt: string;
}

/** Sends an API request and returns the body. @throws Error with the response if its status is not `status` */
export async function request<T>(
  host: RealHost,
  method: string,
  path: string,
  status: number,
  body?: unknown,
): Promise<T> {
  const response = await host.api<T>(method, path, body === undefined ? {} : { body });
  if (response.status !== status)
    throw new Error(`${host.name}: ${method} ${path} returned ${response.status} ${JSON.stringify(response.body)}`);
  return response.body;
}

export const makeStack = (host: RealHost) => request(host, 'PATCH', `/v1/stacks/${STACK}`, 201, {});

/** Lists an app's containers directly from these hosts' Docker engines, independently of the agents. */
export async function replicasOn(hosts: readonly RealHost[], app: string): Promise<readonly Replica[]> {
  const found = await Promise.all(
    hosts.map(async ({ name, docker }) => {
      const filters = JSON.stringify({ label: [`${labelKeys.stack}=${STACK}`, `${labelKeys.app}=${app}`] });
      const containers = await docker.listContainers({ all: true, filters });
      return Promise.all(
        containers.map(async ({ Id, Labels }): Promise<Replica[]> => {
          // The container may have been removed since it was listed.
          const details = await docker
            .getContainer(Id)
            .inspect()
            .catch(() => undefined);
          if (details === undefined) return [];
          const { Status: state, StartedAt: startedAt } = details.State;
          return [{ host: name, engineId: Id, number: Number(Labels[labelKeys.replica]), state, startedAt }];
        }),
      );
    }),
  );
  return found.flat(2).sort((a, b) => a.number - b.number || (a.engineId < b.engineId ? -1 : 1));
}

/** Waits until these engines run exactly one container for each wanted replica, and have no other containers of the app. */
export async function waitForReplicas(
  hosts: readonly RealHost[],
  app: string,
  wanted: number,
): Promise<readonly Replica[]> {
  let last: readonly Replica[] = [];
  const isWhole = async () => {
    last = await replicasOn(hosts, app);
    const numbers = new Set(last.map(({ number }) => number));
    return last.length === wanted && numbers.size === wanted && last.every(({ state }) => state === 'running') && last;
  };
  return waitFor(`${wanted} replicas of ${app}, each once`, isWhole, DEADLINE_MS).catch((cause) => {
    throw new Error(`${app} does not have the wanted replicas: ${JSON.stringify(last)}`, { cause });
  });
}

/** Returns the status of each host by name, as one agent sees it. */
export async function statuses(host: RealHost): Promise<Readonly<Record<string, string>>> {
  const hosts = await itemsOf<Host>(host, '/v1/hosts');
  return Object.fromEntries(hosts.map(({ name, status }) => [name, status]));
}

/** Waits until every observer sees the host with this status. Returns the elapsed milliseconds. */
export async function allSee(observers: readonly RealHost[], name: string, status: string): Promise<number> {
  const startMs = performance.now();
  const see = (observer: RealHost) =>
    waitFor(
      `${observer.name} to see ${name} ${status}`,
      async () => (await statuses(observer))[name] === status,
      DEADLINE_MS,
    );
  await Promise.all(observers.map(see));
  return Math.round(performance.now() - startMs);
}

/** Waits for an event, as seen from a host. */
export function event(host: RealHost, what: string, isIt: (event: Event) => boolean): Promise<Event> {
  return waitFor(
    `${host.name} to show the event: ${what}`,
    async () => (await itemsOf<Event>(host, '/v1/events')).find(isIt),
    DEADLINE_MS,
  );
}

/** Returns the id of the latest event, for use with `eventsAfter`. */
export const lastEventId = async (host: RealHost): Promise<string> =>
  (await itemsOf<Event>(host, '/v1/events')).at(-1)?.id ?? '';

export const eventsAfter = async (host: RealHost, id: string): Promise<readonly Event[]> =>
  (await itemsOf<Event>(host, '/v1/events')).filter((event) => event.id > id);

/** Returns the lists that all members must agree on, without the fields that depend on the observer. */
async function viewOf(host: RealHost): Promise<ReadonlyMap<string, string>> {
  const lists = ['hosts', 'stacks', 'apps', 'operations', 'containers', 'members'];
  const views = lists.map(async (name) => {
    const items = await itemsOf<Partial<Host>>(host, `/v1/${name}`);
    return [name, canonicalJson(items.map(({ since: _since, isSelf: _isSelf, ...shared }) => shared))] as const;
  });
  return new Map(await Promise.all(views));
}

/** Waits until every host shows the very same hosts, stacks, apps, operations, containers and members. */
export async function waitForConvergence(hosts: readonly RealHost[]): Promise<void> {
  let differing: readonly string[] = [];
  const areEqual = async () => {
    const views = await Promise.all(hosts.map(viewOf));
    differing = [...(views[0]?.keys() ?? [])].flatMap((name) => {
      const versions = new Set(views.map((view) => view.get(name)));
      return versions.size === 1
        ? []
        : [name, ...views.map((view, index) => `${hosts[index]?.name} ${view.get(name)}`)];
    });
    return differing.length === 0;
  };
  await waitFor('one view on every host', areEqual, DEADLINE_MS).catch((cause) => {
    throw new Error(`views differ:\n${differing.join('\n')}`, { cause });
  });
}

/** Returns the value of one of the agent's metrics. */
export async function metric(host: RealHost, name: string): Promise<number> {
  const text = await request<string>(host, 'GET', '/metrics', 200);
  return Number(new RegExp(`^${name} (.+)$`, 'm').exec(text)?.[1] ?? Number.NaN);
}

/** Prints a duration for information. Tests never assert on speed. */
export const report = (what: string, ms: number): void =>
  console.info(`measured: ${what}: ${(ms / 1_000).toFixed(1)} s`);
