import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import type { LimitSlot } from '../../foundation/lib/shared-limit.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';

const AT_ONCE_MAX = 4;

/** Limits how many operations work on this host's volumes at once. Each team has a share, and waits in the order of arrival. */
export class VolumeSlots {
  readonly #limit = new SharedLimit('volume-operations', AT_ONCE_MAX, { adminSlots: 1 });
  readonly #waiters = new Set<() => void>();

  hasRoomFor(tenant: Tenant): boolean {
    return this.#limit.hasRoomFor(tenant);
  }

  /** Waits for a slot. @throws the reason of the signal */
  async take(tenant: Tenant, signal: AbortSignal): Promise<Disposable> {
    signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<LimitSlot>();
    const tryTake = () => {
      if (this.hasRoomFor(tenant) && this.#waiters.delete(tryTake)) resolve(this.#limit.take(tenant));
    };
    const giveUp = () => this.#waiters.delete(tryTake) && reject(signal.reason);
    this.#waiters.add(tryTake);
    signal.addEventListener('abort', giveUp);
    tryTake();
    const slot = await promise.finally(() => signal.removeEventListener('abort', giveUp));
    return {
      [Symbol.dispose]: () => {
        slot.release();
        for (const waiter of this.#waiters) waiter();
      },
    };
  }
}
