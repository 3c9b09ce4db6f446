import { Type } from 'typebox';
import { Compile } from 'typebox/compile';
import type { ContainerId } from '../../protocol/ids.ts';
import { ContainerState, type HostRecord } from '../../protocol/schemas/host.ts';
import type { Clock } from '../lib/clock.ts';
import type { Store } from '../mesh/store.ts';

const KEY = 'host/containers';
/** Changes within this interval share one write. */
const WRITE_EVERY_MS = 5_000;

const states = Compile(Type.Array(ContainerState));

const readyIds = (containers: readonly ContainerState[]): ReadonlySet<ContainerId> =>
  new Set(containers.flatMap(({ id, ready }) => (ready ? id : [])));

/**
 * Persists the containers of the last host record, for an agent that starts while Docker is down. If that agent published a
 * record without containers, all of them would be rescheduled at once, even those of apps that forbid replacement.
 */
export class LastContainers {
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #save: (write: Promise<void>) => void;
  #written = '';
  #readyAtLoad: ReadonlySet<ContainerId> = new Set();
  #engineIdsAtLoad: ReadonlyMap<ContainerId, string | undefined> = new Map();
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
    if (!states.Check(read)) return [];
    this.#readyAtLoad = readyIds(read);
    this.#engineIdsAtLoad = new Map(read.map(({ id, engineId }) => [id, engineId]));
    return read.map((container) => ({ ...container, ready: false }));
  }

  /** Checks whether the previous agent process last saved this container as ready. */
  wasReady(containerId: ContainerId): boolean {
    return this.#readyAtLoad.has(containerId);
  }

  /** Returns the Docker id that the previous agent process last saved for this container. */
  engineIdOf(containerId: ContainerId): string | undefined {
    return this.#engineIdsAtLoad.get(containerId);
  }

  keep({ containers }: HostRecord): void {
    const hasReadinessChanged = readyIds(containers).symmetricDifference(readyIds(this.#containers)).size > 0;
    this.#containers = containers;
    // Readiness cannot wait: after a crash, a container that was saved as not ready would lose its traffic until its next check.
    if (hasReadinessChanged) this.#write();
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
