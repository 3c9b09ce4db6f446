import type { HostId } from '../../protocol/ids.ts';
import type { BatchWriter } from './batch-writer.ts';
import type { Store } from './store.ts';

const PREFIX = 'addresses/';

/**
 * Where each member said last that it can be reached, on disk. The catalog has the addresses of its admission, which may be long
 * gone, and after a power cut there is nobody to ask.
 */
export class LastAddresses {
  readonly #writer: Pick<BatchWriter, 'add'>;
  /** Separated by spaces, as on disk. */
  readonly #known = new Map<string, string>();

  constructor(writer: Pick<BatchWriter, 'add'>) {
    this.#writer = writer;
  }

  /** Forgets those who are no members any more. */
  async load(store: Store, isMember: (hostId: HostId) => boolean): Promise<void> {
    for await (const [key, value] of store.entries(PREFIX)) {
      const hostId = key.slice(PREFIX.length) as HostId;
      if (isMember(hostId)) this.#known.set(hostId, new TextDecoder().decode(value));
      else this.#writer.add([{ type: 'del', key }]);
    }
  }

  /** Multiaddrs without the peer id. */
  of(hostId: HostId): readonly string[] {
    return this.#known.get(hostId)?.split(' ') ?? [];
  }

  /** Writes only what is new. */
  learn(hostId: HostId, addresses: readonly string[]): void {
    const text = addresses.join(' ');
    if (text === '' || text === this.#known.get(hostId)) return;
    this.#known.set(hostId, text);
    this.#writer.add([{ type: 'put', key: PREFIX + hostId, value: new TextEncoder().encode(text) }]);
  }
}
