import type { Clock } from '../../../../agent/foundation/lib/clock.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { systemClock } from '../../../../agent/foundation/lib/system-clock.ts';
import * as codec from '../../../../agent/foundation/mesh/codec/gossip.ts';
import { type HostIdentity, newIdentity } from '../../../../agent/foundation/mesh/libp2p/identity.ts';
import { dialJoin } from '../../../../agent/foundation/mesh/libp2p/join.ts';
import { createLibp2pTransport } from '../../../../agent/foundation/mesh/libp2p/transport.ts';
import { FakeNetwork } from '../../../../agent/foundation/mesh/transport-fake.ts';
import type { HostId, MeshId } from '../../../../protocol/ids.ts';
import type { World } from './world.ts';

export const meshId = 'test-mesh' as MeshId;

/** Uses real connections over 127.0.0.1. It stores the identities so that a host can restart. */
export class Libp2pWorld implements World {
  readonly identities = new Map<HostId, HostIdentity>();
  readonly #clock: Clock;

  constructor(clock: Clock = systemClock) {
    this.#clock = clock;
  }

  async newHost(): Promise<HostId> {
    const identity = await newIdentity();
    this.identities.set(identity.hostId, identity);
    return identity.hostId;
  }

  transport(hostId: HostId) {
    const listen = ['/ip4/127.0.0.1/tcp/0'];
    return createLibp2pTransport({
      privateKey: this.keyOf(hostId),
      meshId,
      listen,
      codec,
      log: silentLog,
      clock: this.#clock,
    });
  }

  join(from: HostId, address: string, request: Uint8Array): Promise<Uint8Array> {
    return dialJoin({
      privateKey: this.keyOf(from),
      meshId,
      addresses: [address],
      timeoutMs: 5_000,
      retryForMs: 0,
      request,
    });
  }

  keyOf(hostId: HostId): Uint8Array {
    const identity = this.identities.get(hostId);
    if (identity === undefined) throw new Error('not a host of this world');
    return identity.privateKey;
  }
}

/** Uses the fake network. Its hosts have real ids so that the codec can measure their messages. */
export class FakeWorld implements World {
  readonly network = new FakeNetwork(systemClock, codec.messageBytes);

  async newHost(): Promise<HostId> {
    return (await newIdentity()).hostId;
  }

  transport(hostId: HostId) {
    return this.network.transport(hostId);
  }

  join(from: HostId, address: string, request: Uint8Array): Promise<Uint8Array> {
    return this.network.dialJoin(from, address, request);
  }
}

/** A longer real-time gap between two clock reads means that the process was not scheduled. */
const STALL_MS = 25;

/** An accelerated system clock, for testing long timeouts. It barely advances while the process is not scheduled. */
export function fastClock(factor: number): Clock {
  let passedMs = 0;
  let lookedMs = systemClock.monotonicMs();
  return {
    ...systemClock,
    monotonicMs: () => {
      const realMs = systemClock.monotonicMs();
      passedMs += Math.min(realMs - lookedMs, STALL_MS) * factor;
      lookedMs = realMs;
      return passedMs;
    },
    after: (delayMs, callback) => systemClock.after(delayMs / factor, callback),
    every: (periodMs, callback) => systemClock.every(periodMs / factor, callback),
  };
}
