import type { FakeClock } from '../../agent/foundation/lib/clock-fake.ts';
import { STREAM_IDLE_MS } from '../../agent/foundation/mesh/libp2p/stream-pool.ts';
import type { CallOptions, Transport } from '../../agent/foundation/mesh/transport.ts';
import { ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';

/** TCP, the negotiation of protocols, Noise, yamux and the first stream. */
const SETUP_ROUND_TRIPS = 6;
/** Each delay is up to this much longer. */
const JITTER = 0.3;

/**
 * Delays the traffic to hosts in other zones, and counts the delay towards each call's timeout. A link that has been idle for a while
 * is set up again, as between the members of a large mesh that are not neighbours.
 *
 * @param latencyTo returns the one-way latency to a host, or 0
 */
export function zoneLinks(inner: Transport, clock: FakeClock, latencyTo: (to: HostId) => number): Partial<Transport> {
  const links = new Map<string, { readonly readyAtMs: number; readonly usedAtMs: number }>();
  const lastArrivalMs = new Map<HostId, number>();
  const pause = (ms: number) => new Promise<void>((resolve) => clock.after(ms, resolve));
  const tripMs = (to: HostId) => latencyTo(to) * (1 + JITTER * clock.random());
  const outboundMs = (kind: 'gossip' | 'call', to: HostId): number => {
    const [nowMs, link] = [clock.monotonicMs(), links.get(`${kind} ${to}`)];
    const isOpen = link !== undefined && nowMs - link.usedAtMs < STREAM_IDLE_MS * (kind === 'call' ? 1 : 3);
    const setupMs = () => Array.from({ length: 2 * SETUP_ROUND_TRIPS }, () => tripMs(to)).reduce((a, b) => a + b);
    const readyAtMs = isOpen ? link.readyAtMs : nowMs + setupMs();
    links.set(`${kind} ${to}`, { readyAtMs, usedAtMs: nowMs });
    return Math.max(0, readyAtMs - nowMs) + tripMs(to);
  };
  async function exchange<T>(to: HostId, options: CallOptions, send: () => Promise<T>): Promise<T> {
    if (latencyTo(to) === 0) return send();
    const { timeoutMs } = options;
    const { promise: timedOut, reject } = Promise.withResolvers<never>();
    const cancel = clock.after(timeoutMs, () =>
      reject(new ShoalError('timeout', msg('mesh.call-timed-out', { timeoutMs }))),
    );
    const response = pause(outboundMs('call', to))
      .then(send)
      .finally(() => pause(tripMs(to)));
    return Promise.race([response, timedOut]).finally(cancel);
  }
  return {
    send(to, message) {
      if (latencyTo(to) === 0) return inner.send(to, message);
      // A connection keeps its messages in order.
      const arrivalMs = Math.max(lastArrivalMs.get(to) ?? 0, Math.ceil(clock.monotonicMs() + outboundMs('gossip', to)));
      lastArrivalMs.set(to, arrivalMs);
      clock.after(arrivalMs - clock.monotonicMs(), () => inner.send(to, message));
    },
    call: (to, method, body, options) => exchange(to, options, () => inner.call(to, method, body, options)),
    openStream: (to, method, header, options) =>
      exchange(to, options, () => inner.openStream(to, method, header, options)),
  };
}
