import type { Clock } from '../../agent/foundation/lib/clock.ts';
import type { FakeClock } from '../../agent/foundation/lib/clock-fake.ts';
import type { GossipMessage } from '../../agent/foundation/mesh/core/messages.ts';
import type { Transport } from '../../agent/foundation/mesh/transport.ts';
import type { HostId } from '../../protocol/ids.ts';

/** Counts of the messages and calls that an agent has sent, keyed by message type or `call METHOD`. */
export type Traffic = Map<string, number>;

/**
 * Simulates the process of an agent. All of the agent's timers and I/O go through it, so that it can be killed like a real
 * process: instantly, and with calls still in flight.
 */
export class AgentProcess {
  readonly #clock: FakeClock;
  readonly #timers = new Set<() => void>();
  #isDead = false;

  constructor(clock: FakeClock) {
    this.#clock = clock;
  }

  kill(): void {
    this.#isDead = true;
    for (const cancel of this.#timers) cancel();
    this.#timers.clear();
  }

  /**
   * Returns the host's clock.
   *
   * @param skewMs returns how far this clock is currently ahead of the others
   */
  clock(skewMs: () => number): Clock {
    return {
      // Like `Date.now`, it has no fraction.
      nowMs: () => Math.floor(this.#clock.nowMs() + skewMs()),
      monotonicMs: () => this.#clock.monotonicMs(),
      random: () => this.#clock.random(),
      after: (delayMs, callback) => this.#timer((run) => this.#clock.after(delayMs, run), callback, true),
      every: (periodMs, callback) => this.#timer((run) => this.#clock.every(periodMs, run), callback, false),
    };
  }

  /** Proxies `target`, applying `overrides`. Once the process is killed, calls never resolve, except `readOnlyMethods`. */
  wrap<T extends object>(target: T, overrides: Partial<T> = {}, readOnlyMethods: readonly (keyof T)[] = []): T {
    const pending = new Promise<never>(() => {});
    // Some methods return a stream, which then never yields.
    const never = Object.assign(pending, { [Symbol.asyncIterator]: () => ({ next: () => pending }) });
    return new Proxy(target, {
      get: (_, name) => {
        const owner = Object.hasOwn(overrides, name) ? overrides : target;
        const member: unknown = Reflect.get(owner, name, owner);
        if (typeof member !== 'function') return member;
        return (...args: unknown[]) => {
          // A microtask can outlive its process. It may still call these read-only methods, which has no effect.
          if (this.#isDead && !readOnlyMethods.some((fact) => fact === name)) return never;
          const result: unknown = member.apply(owner, args);
          return result instanceof Promise ? result.finally(() => (this.#isDead ? never : undefined)) : result;
        };
      },
    });
  }

  /** Wraps the host's transport. It adds `latencyMs` in each direction and counts the traffic. */
  transport(inner: Transport, latencyMs: number, traffic: Traffic): Transport {
    const count = (what: string) => traffic.set(what, (traffic.get(what) ?? 0) + 1);
    const trip = async (): Promise<void> => {
      if (latencyMs > 0) await new Promise<void>((resolve) => this.#clock.after(latencyMs, resolve));
    };
    let inFlight: { to: HostId; message: GossipMessage }[] = [];
    const deliver = (): void => {
      const arriving = inFlight;
      inFlight = [];
      if (!this.#isDead) for (const { to, message } of arriving) inner.send(to, message);
    };
    const overrides: Partial<Transport> = {
      send: (to, message) => {
        count(message.type);
        inFlight.push({ to, message });
        if (latencyMs === 0) deliver();
        else if (inFlight.length === 1) this.#clock.after(latencyMs, deliver);
      },
      call: async (to, method, body, options) => {
        count(`call ${method}`);
        await trip();
        if (this.#isDead) throw new Error('the calling agent was killed');
        try {
          return await inner.call(to, method, body, options);
        } finally {
          await trip();
        }
      },
    };
    return this.wrap(inner, overrides, ['addresses']);
  }

  #timer(set: (run: () => void) => () => void, callback: () => void, isOnce: boolean): () => void {
    if (this.#isDead) return () => {};
    const cancel = set(() => {
      if (isOnce) this.#timers.delete(cancel);
      callback();
    });
    this.#timers.add(cancel);
    return () => {
      this.#timers.delete(cancel);
      cancel();
    };
  }
}
