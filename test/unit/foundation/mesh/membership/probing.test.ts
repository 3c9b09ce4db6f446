import { describe, expect, it } from 'vitest';
import { membershipStep } from '../../../../../agent/foundation/mesh/core/membership/membership.ts';
import {
  createMembership,
  type MembershipEffect,
  type MembershipState,
} from '../../../../../agent/foundation/mesh/core/membership/state.ts';
import { timing } from '../../../../../agent/foundation/mesh/core/membership/timing.ts';
import type { GossipMessage } from '../../../../../agent/foundation/mesh/core/messages.ts';
import type { HostId } from '../../../../../protocol/ids.ts';

const [self, a, b, c, d] = ['self', 'a', 'b', 'c', 'd'] as HostId[] as [HostId, HostId, HostId, HostId, HostId];

/** One member with its own clock and a log of the messages that it sent. */
class Bench {
  readonly state: MembershipState = createMembership(self, 1);
  nowMs = 0;
  lagMs = 0;
  effects: MembershipEffect[] = [];

  constructor(others: readonly HostId[]) {
    this.#take(
      membershipStep(this.state, { type: 'members', members: others.map((hostId) => ({ hostId })) }, this.#ctx()),
    );
  }

  /** Ticks until the given time. `respond` returns the immediate responses of other members. */
  run(
    forMs: number,
    respond: (to: HostId, message: GossipMessage) => readonly [HostId, GossipMessage][] = () => [],
  ): void {
    for (const endMs = this.nowMs + forMs; this.nowMs < endMs;) {
      this.nowMs += 100;
      const before = this.effects.length;
      this.#take(membershipStep(this.state, { type: 'tick', isLate: false, lagMs: this.lagMs }, this.#ctx()));
      for (const effect of this.effects.slice(before)) {
        if (effect.type !== 'send') continue;
        for (const [from, message] of respond(effect.to, effect.message)) this.hear(from, message);
      }
    }
  }

  hear(from: HostId, message: GossipMessage): void {
    this.#take(membershipStep(this.state, { type: 'message', from, message }, this.#ctx()));
  }

  lateTick(): void {
    this.nowMs += 100;
    this.#take(membershipStep(this.state, { type: 'tick', isLate: true, lagMs: this.lagMs }, this.#ctx()));
  }

  linkDown(peer: HostId): void {
    this.#take(membershipStep(this.state, { type: 'link-down', peer }, this.#ctx()));
  }

  sent<T extends GossipMessage['type']>(type: T): HostId[] {
    return this.effects.flatMap((effect) =>
      effect.type === 'send' && effect.message.type === type ? [effect.to] : [],
    );
  }

  statusOf(hostId: HostId): string | undefined {
    return this.state.members.get(hostId)?.status;
  }

  #ctx() {
    return { nowMs: this.nowMs, rng: () => 0.4 };
  }

  #take(effects: readonly MembershipEffect[]): void {
    this.effects.push(...effects);
  }
}

const ack = (to: HostId, message: GossipMessage): readonly [HostId, GossipMessage][] =>
  message.type === 'ping' ? [[to, { type: 'ack', seq: message.seq, incarnation: 1 }]] : [];

const ackUnless =
  (silent: HostId) =>
  (to: HostId, message: GossipMessage): readonly [HostId, GossipMessage][] =>
    to === silent ? [] : ack(to, message);

describe('probing', () => {
  it('reaches every neighbour once per round', () => {
    const bench = new Bench([a, b, c, d]);
    bench.run(5.5 * timing.probeIntervalMs, ack);
    expect([...new Set(bench.sent('ping'))].sort()).toEqual([a, b, c, d]);
    expect(bench.sent('ping').length).toBeLessThanOrEqual(6);
  });

  it('skips members that are sending other messages', () => {
    const bench = new Bench([a, b, c, d]);
    for (let passedMs = 0; passedMs < 10_000; passedMs += 100) {
      for (const speaker of [a, b, c]) bench.hear(speaker, { type: 'ihave', ids: [] });
      bench.run(100, ack);
    }
    const probed = bench.sent('ping');
    expect(new Set(probed)).toEqual(new Set([d]));
    expect(probed.length).toBeLessThan(10_000 / timing.probeIntervalMs / 2 + 1);
  });

  it('keeps probing while its health is poor, because acks restore it', () => {
    const bench = new Bench([a, b, c, d]);
    const talk = (forMs: number) => {
      for (let passedMs = 0; passedMs < forMs; passedMs += 100) {
        for (const speaker of [a, b, c, d]) bench.hear(speaker, { type: 'ihave', ids: [] });
        bench.run(100, ack);
      }
    };
    talk(4_000);
    expect(bench.sent('ping')).toEqual([]);
    bench.lateTick();
    talk(4_000);
    expect(bench.sent('ping')).toHaveLength(1);
    expect(bench.state.health).toBe(0);
  });

  it('continues with other members while one does not respond', () => {
    const bench = new Bench([a, b, c, d]);
    bench.run(6 * timing.probeIntervalMs, ackUnless(a));
    expect(new Set(bench.sent('ping'))).toEqual(new Set([a, b, c, d]));
    bench.lateTick();
    bench.effects = [];
    for (let passedMs = 0; passedMs < 2_000; passedMs += 100) {
      for (const speaker of [b, c, d]) bench.hear(speaker, { type: 'ihave', ids: [] });
      bench.run(100, ackUnless(a));
    }
    expect(bench.state.health).toBe(0);
  });

  it('declares a silent member dead after the direct probe, the indirect probe and the suspicion timeout', () => {
    const bench = new Bench([a, b, c, d]);
    bench.run(8_500, ackUnless(a));
    expect(bench.statusOf(a)).toBe('dead');
    expect([b, c, d].map((hostId) => bench.statusOf(hostId))).toEqual(['alive', 'alive', 'alive']);
    expect([...new Set(bench.sent('ping-req'))].sort()).toEqual([b, c, d]);
    expect(bench.state.health).toBe(0);
  });

  it('accepts an indirect ack', () => {
    const bench = new Bench([a, b]);
    bench.run(12_000, (to, message) => {
      if (message.type === 'ping-req') {
        return [[to, { type: 'ping-req-ack', seq: message.seq, target: message.target, incarnation: 1 }]];
      }
      return ackUnless(a)(to, message);
    });
    expect(bench.statusOf(a)).toBe('alive');
  });

  it('probes at once when a link breaks', () => {
    const bench = new Bench([a, b, c, d]);
    bench.linkDown(c);
    expect(bench.sent('ping')).toEqual([c]);
  });

  it('discards pending probes after its own event loop has stalled', () => {
    const bench = new Bench([a]);
    bench.linkDown(a);
    bench.run(900);
    bench.lateTick();
    bench.run(300);
    expect(bench.statusOf(a)).toBe('alive');
    expect(bench.state.health).toBe(1);
  });

  it('worsens its health and waits longer when it hears no member at all', () => {
    const bench = new Bench([a, b, c, d]);
    bench.run(6_000);
    expect(bench.state.health).toBeGreaterThan(0);
  });

  it('notifies a suspect until it refutes', () => {
    const bench = new Bench([a, b, c, d]);
    bench.run(4_000, ackUnless(a));
    const notified = bench.sent('liveness-list');
    expect(notified.length).toBeGreaterThan(2);
    expect(new Set(notified)).toEqual(new Set([a]));
    bench.hear(a, { type: 'ping', seq: 1, incarnation: 2 });
    expect(bench.statusOf(a)).toBe('alive');
  });

  it('pings dead members indefinitely, but not those that left', () => {
    const bench = new Bench([a, b, c, d]);
    bench.run(9_000, ackUnless(a));
    bench.effects = [];
    bench.run(20_000, ackUnless(a));
    const tries = bench.sent('ping').filter((to) => to === a).length;
    expect(tries).toBeGreaterThanOrEqual(20_000 / timing.deadProbeMs / 1.3);
    expect(tries).toBeLessThanOrEqual(20_000 / timing.deadProbeMs / 0.7);
  });

  it('serves ping-req and forwards only the ack of the requested target', () => {
    const bench = new Bench([a, b, c]);
    bench.hear(a, { type: 'ping-req', seq: 77, target: b });
    const ping = bench.effects.find((effect) => effect.type === 'send' && effect.to === b);
    if (ping?.type !== 'send' || ping.message.type !== 'ping') throw new Error('no ping for the helper');
    bench.hear(c, { type: 'ack', seq: ping.message.seq, incarnation: 1 });
    expect(bench.sent('ping-req-ack')).toEqual([]);
    bench.hear(b, { type: 'ack', seq: ping.message.seq, incarnation: 1 });
    expect(bench.sent('ping-req-ack')).toEqual([a]);
  });
});

describe('an isolated member', () => {
  it('detects its isolation within 3 s, before it declares any member dead', () => {
    const bench = new Bench([a, b, c, d]);
    bench.run(3_000, ack);
    expect(bench.state.isIsolated).toBe(false);
    bench.run(3_000);
    expect(bench.state.isIsolated).toBe(true);
    expect(bench.state.dead.size).toBe(0);
  });

  it('stops being isolated 30 s after the others are dead', () => {
    const bench = new Bench([a, b, c, d]);
    bench.run(3_000, ack);
    bench.run(90_000);
    expect(bench.state.dead.size).toBe(4);
    expect(bench.state.isIsolated).toBe(false);
  });
});
