import type { HostId } from '../../../protocol/ids.ts';
import type { BatchWriter } from './batch-writer.ts';
import type { Store } from './store.ts';

const PREFIX = 'addresses/';

/**
 * Persists each member's most recent addresses. The catalog has only the addresses at join time, which may be outdated,
 * and after a power cut there is no connected member to ask.
 */
export class LastAddresses {
  readonly #writer: Pick<BatchWriter, 'add'>;
  /** Each member's addresses, separated by spaces as on disk. */
  readonly #known = new Map<string, string>();

  constructor(writer: Pick<BatchWriter, 'add'>) {
    this.#writer = writer;
  }

  /** Loads the stored addresses and deletes those of former members. */
  async load(store: Store, isMember: (hostId: HostId) => boolean): Promise<void> {
    for await (const [key, value] of store.entries(PREFIX)) {
      const hostId = key.slice(PREFIX.length) as HostId;
      if (isMember(hostId)) this.#known.set(hostId, new TextDecoder().decode(value));
      else this.#writer.add([{ type: 'del', key }]);
    }
  }

  /** Returns a member's multiaddrs, without the peer id. */
  of(hostId: HostId): readonly string[] {
    return this.#known.get(hostId)?.split(' ') ?? [];
  }

  /** Stores a member's addresses if they have changed. */
  learn(hostId: HostId, addresses: readonly string[]): void {
    const text = addresses.join(' ');
    if (text === '' || text === this.#known.get(hostId)) return;
    this.#known.set(hostId, text);
    this.#writer.add([{ type: 'put', key: PREFIX + hostId, value: new TextEncoder().encode(text) }]);
  }
}
