import { Type } from 'typebox';
import { Compile } from 'typebox/compile';
import { ContainerState, type HostRecord } from '../../protocol/schemas/host.ts';
import type { Clock } from '../lib/clock.ts';
import type { Store } from '../mesh/store.ts';

const KEY = 'host/containers';
/** Changes that come closer together than this are written once. Milliseconds. */
const WRITE_EVERY_MS = 5_000;

const states = Compile(Type.Array(ContainerState));

/**
 * The containers of this host's last record, on disk. An agent that starts and finds no engine can't know what is there; a
 * record without containers would have all of them replaced at once, also those that must never be.
 */
export class LastContainers {
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #save: (write: Promise<void>) => void;
  #written = '';
  #containers: readonly ContainerState[] = [];
  #cancel: (() => void) | undefined;

  constructor(store: Store, clock: Clock, save: (write: Promise<void>) => void) {
    this.#store = store;
    this.#clock = clock;
    this.#save = save;
  }

  /** As they were, and none of them ready. What another build wrote in another way counts as nothing. */
  async load(): Promise<readonly ContainerState[]> {
    const bytes = await this.#store.get(KEY);
    if (bytes === undefined) return [];
    this.#written = new TextDecoder().decode(bytes);
    const read: unknown = JSON.parse(this.#written);
    return states.Check(read) ? read.map((container) => ({ ...container, ready: false })) : [];
  }

  keep({ containers }: HostRecord): void {
    this.#containers = containers;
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
