import type { ContainerId } from '../../../protocol/ids.ts';
import type { Store } from '../../foundation/mesh/store.ts';
import type { DesiredState } from './core/container.ts';

const PREFIX = 'wanted/';
const STOPPED = new TextEncoder().encode('stopped');

/**
 * Persists which containers users have stopped, so that they stay stopped after an agent or host restart. Docker labels cannot
 * store this because they are immutable. Only stopped containers have an entry.
 */
export class DesiredStateStore {
  readonly #store: Store;
  readonly #stopped = new Set<ContainerId>();

  constructor(store: Store) {
    this.#store = store;
  }

  async load(): Promise<void> {
    for await (const [key] of this.#store.entries(PREFIX)) this.#stopped.add(key.slice(PREFIX.length) as ContainerId);
  }

  get(id: ContainerId): DesiredState {
    return this.#stopped.has(id) ? 'stopped' : 'running';
  }

  /** Resolves once the state is on disk. If the write fails, the state is unchanged and the call can be retried. */
  async set(id: ContainerId, wanted: DesiredState): Promise<void> {
    if (wanted === this.get(id)) return;
    const key = PREFIX + id;
    if (wanted === 'stopped') {
      await this.#store.write([{ type: 'put', key, value: STOPPED }]);
      this.#stopped.add(id);
    } else {
      await this.#store.write([{ type: 'del', key }]);
      this.#stopped.delete(id);
    }
  }

  /** Deletes the entries of all containers that are not in `present`. */
  async retain(present: ReadonlySet<ContainerId>): Promise<void> {
    const gone = [...this.#stopped].filter((id) => !present.has(id));
    if (gone.length === 0) return;
    await this.#store.write(gone.map((id) => ({ type: 'del', key: PREFIX + id })));
    for (const id of gone) this.#stopped.delete(id);
  }
}
