import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Store, StoreOp } from './store.ts';

const byUtf8 = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b));

/** An in-memory `Store` for tests and simulations, with the same key order and atomicity as the real one. */
export class FakeStore implements Store {
  readonly #entries = new Map<string, Uint8Array>();
  #isOpen = true;

  async get(key: string): Promise<Uint8Array | undefined> {
    return this.getSync(key);
  }

  getSync(key: string): Uint8Array | undefined {
    this.#assertOpen();
    return this.#entries.get(key)?.slice();
  }

  async *entries(prefix: string, afterKey?: string): AsyncIterable<readonly [key: string, value: Uint8Array]> {
    this.#assertOpen();
    const found = [...this.#entries]
      .filter(
        ([key]) =>
          key.startsWith(prefix) &&
          (afterKey === undefined || Buffer.compare(Buffer.from(key), Buffer.from(afterKey)) > 0),
      )
      .sort(([a], [b]) => byUtf8(a, b));
    for (const [key, value] of found) yield [key, value.slice()];
  }

  async write(ops: readonly StoreOp[]): Promise<void> {
    this.#assertOpen();
    for (const op of ops) {
      if (op.type === 'put') this.#entries.set(op.key, this.keep(op.key, op.value));
      else this.#entries.delete(op.key);
    }
  }

  async close(): Promise<void> {
    this.#isOpen = false;
  }

  /** Returns the value to store. It is a copy, as it would be on a disk. */
  protected keep(_key: string, value: Uint8Array): Uint8Array {
    return value.slice();
  }

  #assertOpen(): void {
    if (!this.#isOpen) throw new ShoalError('not-ready', msg('mesh.store-closed'));
  }
}
