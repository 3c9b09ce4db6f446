import type { Maintainer, Order } from './maintainer.ts';

/** A machine whose orders wait until a test calls `finish`. */
export class FakeMaintainer implements Maintainer {
  boots = 0;
  isSupported = true;
  needsReboot = false;
  pending: Order | undefined;
  #last: { readonly id: string; readonly result: { readonly failure?: string } } | undefined;

  async status() {
    return { bootId: `boot-${this.boots}`, isSupported: this.isSupported, needsReboot: this.needsReboot };
  }

  async resultOf(id: string) {
    if (this.pending !== undefined) return 'busy' as const;
    return this.#last?.id === id ? this.#last.result : undefined;
  }

  async request(order: Order): Promise<void> {
    this.pending = order;
  }

  finish(failure?: string): void {
    this.#last = this.pending && { id: this.pending.id, result: failure === undefined ? {} : { failure } };
    this.pending = undefined;
  }
}
