import { contains } from '../../../../protocol/ipv4.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import type { HostSettings, NetworkContainer, NetworkState, NetworkUpdate, ServiceState } from './network-state.ts';

export const NO_SERVICE: ServiceState = { containers: [] };

/** Returns `stack/app`. */
export const keyOf = ({ stack, app }: { readonly stack: string; readonly app: string }): string => `${stack}/${app}`;

export const byId = (a: NetworkContainer, b: NetworkContainer): number => compareText(a.id, b.id);

export const isEmptyUpdate = ({ settings, services }: NetworkUpdate): boolean =>
  services.length + Object.keys(settings).length === 0;

/** Divides a state by `stack/app`. */
export function splitState({
  containers,
  services,
}: Pick<NetworkState, 'containers' | 'services'>): Map<string, ServiceState> {
  const parts = new Map<string, ServiceState>();
  for (const [key, own] of Map.groupBy(containers, keyOf)) parts.set(key, { containers: own });
  for (const service of services)
    parts.set(keyOf(service), { service, containers: parts.get(keyOf(service))?.containers ?? [] });
  return parts;
}

/** Reverses `splitState`, for all services or for some. */
export function joinState(
  settings: HostSettings,
  all: ReadonlyMap<string, ServiceState>,
  keys: Iterable<string> = all.keys(),
): NetworkState {
  const parts = [...keys].sort().flatMap((key) => all.get(key) ?? []);
  return {
    ...settings,
    containers: parts.flatMap(({ containers }) => containers).sort(byId),
    services: parts.flatMap(({ service }) => service ?? []),
  };
}

/** Stores the state of a service, or removes it if it is empty. */
export function setService(all: Map<string, ServiceState>, key: string, part: ServiceState): void {
  if (part.service === undefined && part.containers.length === 0) all.delete(key);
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
  readonly #services = new Map<string, ServiceState>();
  readonly #localContainers = new Map<string, ServiceState>();
  #settings: HostSettings;
  #local: NetworkState | undefined;

  constructor({ containers, services, ...settings }: NetworkState) {
    this.#settings = settings;
    this.apply({ settings: {}, services: [...splitState({ containers, services })] });
  }

  get services(): ReadonlyMap<string, ServiceState> {
    return this.#services;
  }

  /** The settings with only this host's containers, and no services. It is the same object until an update touches them. */
  get local(): NetworkState {
    this.#local ??= joinState(this.#settings, this.#localContainers);
    return this.#local;
  }

  /** Returns the state with all services, or only with these. */
  state(keys?: readonly string[]): NetworkState {
    return joinState(this.#settings, this.#services, keys);
  }

  /** Applies an update, and returns the one that reverses it. */
  apply({ settings, services }: NetworkUpdate): NetworkUpdate {
    const before = this.#settings;
    const replaced = services.map(([key]) => [key, this.#services.get(key) ?? NO_SERVICE] as const);
    if (Object.keys(settings).length > 0) {
      const entries = Object.entries({ ...before, ...settings }).filter(([, value]) => value !== null);
      this.#settings = Object.fromEntries(entries) as HostSettings;
      this.#local = undefined;
    }
    for (const [key, part] of services) {
      const containers = part.containers.filter(({ address }) => contains(before.subnet, address));
      if (containers.length > 0 || this.#localContainers.has(key)) this.#local = undefined;
      setService(this.#localContainers, key, { containers });
      setService(this.#services, key, part);
    }
    return { settings: changedSettings(this.#settings, before), services: replaced };
  }
}
