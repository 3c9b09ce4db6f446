import type { Adapters } from '../../../agent/daemon/modules.ts';
import type { Clock } from '../../../agent/foundation/lib/clock.ts';
import { decodeFrame, encodeFrame } from '../../../agent/foundation/mesh/codec/gossip.ts';
import { decodeReply, encodeReply } from '../../../agent/foundation/mesh/libp2p/envelope.ts';
import type { CallOptions, Transport } from '../../../agent/foundation/mesh/transport.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Witness } from '../world.ts';

/** A write reaches the disk at once, but takes up to this long to return. */
const SYNC_MS = 3;
const CHANGING_CALLS = [
  'create',
  'start',
  'stop',
  'remove',
  'pause',
  'unpause',
  'createVolume',
  'removeVolume',
] as const;

/** What is wrong with one host's agent and links at the moment. */
export class HostFaults {
  /** The hosts that its messages do not reach, once for each fault. */
  readonly unreachable: HostId[] = [];
  lossPercent = 0;
  delayMs = 0;
  /** Kills the agent after so many more writes to its disk, or calls to Docker and to other hosts. */
  fuse: { left: number; readonly of: 'writes' | 'calls'; readonly kill: () => void } | undefined;
  /** What waits for the agent to thaw. Undefined unless it is frozen. */
  #frozen: Set<() => void> | undefined;

  get isFrozen(): boolean {
    return this.#frozen !== undefined;
  }

  freeze(): void {
    this.#frozen = new Set();
  }

  thaw(): void {
    const waiting = this.#frozen ?? [];
    this.#frozen = undefined;
    for (const work of waiting) work();
  }

  /** Runs work now, or once when the agent thaws. */
  whenAwake(work: () => void): void {
    if (this.#frozen === undefined) work();
    else this.#frozen.add(work);
  }

  awake(): Promise<void> | undefined {
    return this.#frozen && new Promise((resolve) => this.whenAwake(resolve));
  }

  burn(of: 'writes' | 'calls'): void {
    if (this.fuse?.of === of && --this.fuse.left === 0) this.fuse.kill();
  }
}

/** Returns `target` with some methods replaced. */
const override = <T extends object>(target: T, methods: Partial<T>): T =>
  new Proxy(target, { get: (_, name) => Reflect.get(Object.hasOwn(methods, name) ? methods : target, name) });

/** Wraps the adapters of an agent, so that they follow its faults. Every message to another host is encoded, and decoded as a peer would. */
export function withFaults(adapters: Adapters, faultsOf: (host: HostId) => HostFaults, witness: Witness): Adapters {
  const { engine, store, clock, identity } = adapters;
  const own = faultsOf(identity.hostId);
  const burning = CHANGING_CALLS.map((name) => {
    const call = async (...args: never[]) => {
      const result: unknown = await Reflect.apply(engine[name], engine, args);
      own.burn('calls');
      await pause(clock, 0);
      return result;
    };
    return [name, call];
  });
  return {
    ...adapters,
    clock: freezable(clock, own),
    engine: override(engine, Object.fromEntries(burning)),
    store: override(store, {
      async write(...args) {
        await store.write(...args);
        own.burn('writes');
        await pause(clock, Math.floor(clock.random() * (SYNC_MS + 1)));
      },
    }),
    transport: faultyTransport(adapters, faultsOf, witness),
  };
}

/** Never ends if the agent is killed, because its timers die with it. */
const pause = (clock: Clock, ms: number) => new Promise<void>((resolve) => clock.after(ms, resolve));

function freezable(clock: Clock, own: HostFaults): Clock {
  const timer = (method: 'after' | 'every') => (ms: number, callback: () => void) => {
    let isCancelled = false;
    const run = () => void (isCancelled || callback());
    const cancel = clock[method](ms, () => own.whenAwake(run));
    return () => {
      isCancelled = true;
      cancel();
    };
  };
  return { ...clock, after: timer('after'), every: timer('every') };
}

/** Passes an error through the encoding of a reply. */
function asReceived(error: unknown): never {
  const reply = error instanceof ShoalError ? decodeReply(encodeReply({ ok: false, error })) : undefined;
  throw reply?.ok === false ? reply.error : error;
}

function faultyTransport({ transport, clock }: Adapters, faultsOf: (host: HostId) => HostFaults, witness: Witness) {
  const { hostId } = transport;
  const own = faultsOf(hostId);
  const isLost = (from: HostId, to: HostId) => {
    const percent = Math.max(faultsOf(from).lossPercent, faultsOf(to).lossPercent);
    return faultsOf(from).unreachable.includes(to) || (percent > 0 && clock.random() * 100 < percent);
  };
  const delayMsTo = (peer: HostId) => {
    const maxMs = Math.max(own.delayMs, faultsOf(peer).delayMs);
    return maxMs === 0 ? 0 : Math.ceil(maxMs * clock.random());
  };
  const never = new Promise<never>(() => {});
  async function travel(from: HostId, to: HostId): Promise<void> {
    const delayMs = delayMsTo(from === hostId ? to : from);
    if (isLost(from, to)) await never;
    if (delayMs > 0) await pause(clock, delayMs);
    await own.awake();
  }
  /** A lost request or reply ends in the caller's timeout. */
  async function exchange<T>(to: HostId, { timeoutMs, signal }: CallOptions, send: () => Promise<T>): Promise<T> {
    const { promise: failed, reject } = Promise.withResolvers<never>();
    const timeOut = () => reject(new ShoalError('timeout', msg('mesh.call-timed-out', { timeoutMs })));
    const abort = () => reject(new ShoalError('interrupted', msg('mesh.call-cancelled')));
    const cancel = clock.after(timeoutMs, () => own.whenAwake(timeOut));
    signal?.addEventListener('abort', abort);
    const reply = travel(hostId, to)
      .then(send)
      .finally(() => travel(to, hostId));
    try {
      return await Promise.race([reply, failed]);
    } finally {
      cancel();
      signal?.removeEventListener('abort', abort);
    }
  }
  const serving =
    <Args extends unknown[], T>(handler: (...args: Args) => Promise<T>) =>
    async (...args: Args) => {
      await own.awake();
      return handler(...args).catch(asReceived);
    };
  /** When the last message to each host arrives. A connection keeps its messages in order. */
  const arrivalsMs = new Map<HostId, number>();
  return override<Transport>(transport, {
    send(to, message) {
      if (isLost(hostId, to)) return;
      const [decoded] = decodeFrame(encodeFrame([message])).messages;
      if (decoded === undefined) return witness.defect(`invalid ${message.type} message`, JSON.stringify(message));
      const nowMs = clock.monotonicMs();
      const arrivalMs = Math.max(arrivalsMs.get(to) ?? 0, nowMs + delayMsTo(to));
      arrivalsMs.set(to, arrivalMs);
      const deliver = () => own.whenAwake(() => transport.send(to, decoded));
      if (arrivalMs > nowMs) clock.after(arrivalMs - nowMs, deliver);
      else deliver();
    },
    onMessage: (handler) => transport.onMessage((...args) => own.whenAwake(() => handler(...args))),
    onLink: (handler) => transport.onLink((...args) => own.whenAwake(() => handler(...args))),
    call: (to, method, body, options) =>
      exchange(to, options, () => transport.call(to, method, body, options).finally(() => own.burn('calls'))),
    handle: (method, handler) => transport.handle(method, serving(handler)),
    openStream: (to, method, header, options) =>
      exchange(to, options, () => transport.openStream(to, method, header, options)),
    handleStream: (method, handler) => transport.handleStream(method, serving(handler)),
  });
}
