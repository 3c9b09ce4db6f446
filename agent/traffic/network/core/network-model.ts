import { contains } from '../../../../protocol/foundation/ipv4.ts';
import type { AppEndpoint } from '../../../../protocol/schemas/traffic/network.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import type { AppNetworkState, HostSettings, NetworkContainer, NetworkState, NetworkUpdate } from './network-state.ts';

export const NO_APP: AppNetworkState = { containers: [] };

/** Returns `stack/app`. */
export const keyOf = ({ stack, app }: { readonly stack: string; readonly app: string }): string => `${stack}/${app}`;

export const byId = (a: NetworkContainer, b: NetworkContainer): number => compareText(a.id, b.id);

export const isEmptyUpdate = ({ settings, apps }: NetworkUpdate): boolean =>
  apps.length + Object.keys(settings).length === 0;

/** Divides a state by `stack/app`. */
export function splitState({
  containers,
  apps,
}: Pick<NetworkState, 'containers' | 'apps'>): Map<string, AppNetworkState> {
  const parts = new Map<string, AppNetworkState>();
  for (const [key, own] of Map.groupBy(containers, keyOf)) parts.set(key, { containers: own });
  for (const app of apps) parts.set(keyOf(app), { app, containers: parts.get(keyOf(app))?.containers ?? [] });
  return parts;
}

/** Reverses `splitState`, for all apps or for some. */
export function joinState(
  settings: HostSettings,
  all: ReadonlyMap<string, AppNetworkState>,
  keys: Iterable<string> = all.keys(),
): NetworkState {
  const parts = [...keys].sort().flatMap((key) => all.get(key) ?? []);
  return {
    ...settings,
    containers: parts.flatMap(({ containers }) => containers).sort(byId),
    apps: parts.flatMap(({ app }) => app ?? []),
  };
}

/** Stores the state of an app, or removes it if it is empty. */
export function setAppState(all: Map<string, AppNetworkState>, key: string, part: AppNetworkState): void {
  if (part.app === undefined && part.containers.length === 0) all.delete(key);
  else all.set(key, part);
}

/** Returns what an update must carry to turn some settings into others. */
export function changedSettings(before: HostSettings, after: HostSettings): NetworkUpdate['settings'] {
  const names = Object.keys({ ...before, ...after }) as (keyof HostSettings)[];
  return Object.fromEntries(
    names
      .filter((name) => before[name] !== after[name] && JSON.stringify(before[name]) !== JSON.stringify(after[name]))
      .map((name) => [name, after[name] ?? null]),
  );
}

/** A state that is changed by updates, each of which costs only its own size. */
export class NetworkModel {
  readonly #apps = new Map<string, AppNetworkState>();
  readonly #localContainers = new Map<string, AppNetworkState>();
  #settings: HostSettings;
  #local: NetworkState | undefined;

  constructor({ containers, apps, ...settings }: NetworkState) {
    this.#settings = settings;
    this.apply({ settings: {}, apps: [...splitState({ containers, apps })] });
  }

  get apps(): ReadonlyMap<string, AppNetworkState> {
    return this.#apps;
  }

  /** The settings with only this host's containers, and no apps. It is the same object until an update touches them. */
  get local(): NetworkState {
    this.#local ??= joinState(this.#settings, this.#localContainers);
    return this.#local;
  }

  /** Returns the state with all apps, or only with these. */
  state(keys?: readonly string[]): NetworkState {
    return joinState(this.#settings, this.#apps, keys);
  }

  /** Applies an update, and returns the one that reverses it. */
  apply({ settings, apps }: NetworkUpdate): NetworkUpdate {
    const before = this.#settings;
    const replaced = apps.map(([key]) => [key, this.#apps.get(key) ?? NO_APP] as const);
    if (Object.keys(settings).length > 0) {
      const entries = Object.entries({ ...before, ...settings }).filter(([, value]) => value !== null);
      this.#settings = Object.fromEntries(entries) as HostSettings;
      this.#local = undefined;
    }
    for (const [key, part] of apps) {
      const containers = part.containers.filter(({ address }) => contains(before.subnet, address));
      if (containers.length > 0 || this.#localContainers.has(key)) this.#local = undefined;
      setAppState(this.#localContainers, key, { containers });
      setAppState(this.#apps, key, part);
    }
    return { settings: changedSettings(this.#settings, before), apps: replaced };
  }
}

/** Returns an app's state with only some of its containers, and their endpoints. It is the same object if all stay. */
export function keepContainers(
  state: AppNetworkState,
  isKept: (container: NetworkContainer) => boolean,
): AppNetworkState {
  const containers = state.containers.filter(isKept);
  if (containers.length === state.containers.length) return state;
  const ids = new Set(containers.map(({ id }) => id));
  const kept = (endpoints: readonly AppEndpoint[]) => endpoints.filter(({ containerId }) => ids.has(containerId));
  if (state.app === undefined) return { containers };
  const { mixedVersions: _, unreadyEndpoints: __, roles, ...app } = state.app;
  const keptRoles = roles?.map((role) => ({ ...role, endpoints: kept(role.endpoints) }));
  return { containers, app: { ...app, endpoints: kept(app.endpoints), ...(keptRoles && { roles: keptRoles }) } };
}
