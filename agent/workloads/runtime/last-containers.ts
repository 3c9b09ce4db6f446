import { Type } from 'typebox';
import type { ContainerId } from '../../../protocol/ids.ts';
import { ContainerState, type HostRecord } from '../../../protocol/schemas/foundation/host.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { validatorOf } from '../../foundation/lib/validator-of.ts';
import type { Store } from '../../foundation/mesh/store.ts';
import { wasShutDown } from './core/shutdown.ts';

const KEY = 'host/containers';
/** Changes within this interval share one write. */
const WRITE_EVERY_MS = 5_000;

const States = Type.Array(ContainerState);

/** Returns the facts that must survive a crash. Without them a container would lose its traffic until its next check, or run too often. */
const urgentFacts = (containers: readonly ContainerState[]): string =>
  containers
    .flatMap(({ id, ready, phase, attempts, reason, roles }) =>
      ready || roles || phase === 'completed' || attempts || wasShutDown({ reason }) || reason?.code === 'displaced'
        ? `${id} ${ready} ${phase} ${attempts} ${reason?.code === 'displaced'} ${roles?.map(({ sinceMs, confirmedMs }) => [sinceMs, confirmedMs])}`
        : [],
    )
    .join();

/**
 * Persists the containers of the last host record, for an agent that starts while Docker is down. If that agent published a
 * record without containers, all of them would be rescheduled at once, even those of apps that forbid replacement.
 */
export class LastContainers {
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #save: (write: Promise<void>) => void;
  #written = '';
  #hasCompared = false;
  #atLoad: ReadonlyMap<ContainerId, ContainerState> = new Map();
  #containers: readonly ContainerState[] = [];
  #cancel: (() => void) | undefined;

  constructor(store: Store, clock: Clock, save: (write: Promise<void>) => void) {
    this.#store = store;
    this.#clock = clock;
    this.#save = save;
  }

  /** Loads the saved containers and marks them as not ready. Data that does not match the schema is ignored. */
  async load(): Promise<readonly ContainerState[]> {
    const bytes = await this.#store.get(KEY);
    if (bytes === undefined) return [];
    this.#written = new TextDecoder().decode(bytes);
    const read: unknown = JSON.parse(this.#written);
    if (!validatorOf(States).Check(read)) return [];
    this.#atLoad = new Map(read.map((container) => [container.id, container]));
    return read.map((container) => ({ ...container, ready: false }));
  }

  /** Returns a container as the previous agent process last saved it. */
  get(containerId: ContainerId): ContainerState | undefined {
    return this.#atLoad.get(containerId);
  }

  /** Returns the containers of the previous agent process that are not among these. Only the first call returns any. */
  takeVanished(found: ReadonlyMap<ContainerId, unknown>): ContainerState[] {
    const all = this.#hasCompared ? [] : [...this.#atLoad.values()];
    this.#hasCompared = true;
    return all.filter(({ id }) => !found.has(id));
  }

  keep({ containers }: HostRecord): void {
    const isUrgent = urgentFacts(containers) !== urgentFacts(this.#containers);
    this.#containers = containers;
    if (isUrgent) this.#write();
    this.#cancel ??= this.#clock.after(WRITE_EVERY_MS, () => {
      this.#cancel = undefined;
      this.#write();
    });
  }

  stop(): void {
    this.#cancel?.();
  }

  #write(): void {
    const json = JSON.stringify(this.#containers);
    if (json === this.#written) return;
    this.#written = json;
    this.#save(this.#store.write([{ type: 'put', key: KEY, value: new TextEncoder().encode(json) }]));
  }
}
