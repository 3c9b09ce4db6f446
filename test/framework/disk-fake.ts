import { createHash } from 'node:crypto';
import type { StoreOp } from '../../agent/foundation/mesh/store.ts';
import { FakeStore } from '../../agent/foundation/mesh/store-fake.ts';
import { ShoalError } from '../../protocol/errors.ts';
import { verbatim } from '../../protocol/messages/message.ts';

/** An in-memory store that counts writes, can simulate a full disk, and can be compared with another. */
export class FakeDisk extends FakeStore {
  writes = 0;
  isFull = false;
  readonly #hashes = new Map<string, string>();
  readonly #contents: Map<string, Uint8Array>;

  /** @param contents values by hash, shared by all disks of a mesh. They hold mostly the same records, and 300 copies would take gigabytes */
  constructor(contents: Map<string, Uint8Array>) {
    super();
    this.#contents = contents;
  }

  override async write(ops: readonly StoreOp[]): Promise<void> {
    if (this.isFull) throw new ShoalError('not-stored', verbatim('No space left on device.'));
    this.writes += 1;
    await super.write(ops);
    for (const op of ops) if (op.type === 'del') this.#hashes.delete(op.key);
  }

  /** A fingerprint of the catalog's records, including tombstones and conflict losers. Equal catalogs have equal fingerprints. */
  get catalog(): string {
    return [...this.#hashes]
      .filter(([key]) => key.startsWith('catalog/'))
      .map((entry) => entry.join(' '))
      .sort()
      .join('\n');
  }

  /** Returns all values on the disk as one text, to search it for secrets. */
  async text(): Promise<string> {
    const entries = await Array.fromAsync(this.entries(''));
    return Buffer.concat(entries.map(([, value]) => value)).toString();
  }

  protected override keep(key: string, value: Uint8Array): Uint8Array {
    const hash = createHash('sha256').update(value).digest('base64');
    this.#hashes.set(key, hash);
    const kept = this.#contents.get(hash) ?? super.keep(key, value);
    this.#contents.set(hash, kept);
    return kept;
  }
}
