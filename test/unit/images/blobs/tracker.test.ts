import { describe, expect, it } from 'vitest';
import { PieceSet } from '../../../../agent/images/blobs/core/pieces.ts';
import type { TrackerEffect, TrackerEvent } from '../../../../agent/images/blobs/core/swarm/events.ts';
import { trackerLimits } from '../../../../agent/images/blobs/core/swarm/limits.ts';
import { createTracker, isTrackerIdle, stepTracker } from '../../../../agent/images/blobs/core/swarm/tracker.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import type { HostId } from '../../../../protocol/ids.ts';

const digest = `sha256:${'a'.repeat(64)}` as Digest;
const sizeBytes = 4 * 256 * 1024;
const host = (name: string) => name as HostId;
const have = (...pieces: number[]) => {
  const set = new PieceSet(4);
  for (const piece of pieces) set.add(piece);
  return set.bits;
};

/** A tracker that has already settled. */
class Tracker {
  readonly state = createTracker({ self: host('self') });

  constructor() {
    this.ticks(trackerLimits.unsettledMs);
  }

  step(event: TrackerEvent): TrackerEffect[] {
    return stepTracker(this.state, event, { nowMs: 0, rng: () => 0.5 });
  }

  ticks(ms: number): TrackerEffect[] {
    return Array.from({ length: ms / 100 }, () => this.step({ type: 'tick' })).flat();
  }

  join(from: string, rest: Partial<Extract<TrackerEvent, { type: 'join' }>> = {}): TrackerEffect[] {
    const base = { zone: 'a', digest, sizeBytes, have: have(), origin: 'docker.io/web' };
    return this.step({ type: 'join', from: host(from), ...base, ...rest });
  }

  announce(from: string, zone = 'a'): TrackerEffect[] {
    const held = [{ digest, sizeBytes, isPinned: false }];
    return this.step({ type: 'announced', from: host(from), zone, held, dropped: [], isAll: false });
  }
}

const fetched = (effects: readonly TrackerEffect[]) =>
  effects.flatMap((effect) => (effect.type === 'fetch-origin' ? [effect.pieces] : []));
const peers = (effects: readonly TrackerEffect[]) =>
  effects.flatMap((effect) => (effect.type === 'joined' ? [...effect.peers].sort() : []));

describe('a tracker', () => {
  it('fetches a blob that no host has, exactly once', () => {
    const tracker = new Tracker();
    expect(fetched(tracker.join('a', { have: have(1) }))).toEqual([[0, 2, 3]]);
    expect(fetched(tracker.join('b'))).toEqual([]);
    expect(fetched(tracker.ticks(2_000))).toEqual([]);
  });

  it('leaves the fetch to the member in charge and returns it as a peer, unless the swarm is stuck', () => {
    const tracker = new Tracker();
    const inCharge = host('steward');
    const asked = tracker.join('a', { inCharge });
    expect(fetched(asked)).toEqual([]);
    expect(peers(asked)).toEqual(['steward']);
    const later = [1, 2, 3, 4, 5, 6].flatMap((pieces) => {
      const effects = tracker.ticks(4_000);
      return [...effects, ...tracker.join('a', { inCharge, have: have(...Array(Math.min(3, pieces)).keys()) })];
    });
    expect(fetched(later)).toEqual([]);
    const stuck = [1, 2, 3, 4].flatMap(() => [
      ...tracker.ticks(4_000),
      ...tracker.join('a', { inCharge, have: have(0, 1, 2) }),
    ]);
    expect(fetched(stuck)).toEqual([[0, 1, 2, 3]]);
  });

  it('fetches once it is in charge', () => {
    const tracker = new Tracker();
    tracker.join('a', { inCharge: host('steward') });
    tracker.step({ type: 'gone', peer: host('steward') });
    expect(fetched(tracker.join('a'))).toEqual([]);
    expect(fetched(tracker.ticks(trackerLimits.graceMs))).toEqual([[0, 1, 2, 3]]);
  });

  it('waits for a new join after a membership change before it fetches', () => {
    const tracker = new Tracker();
    tracker.step({ type: 'members-changed' });
    tracker.join('a');
    tracker.ticks(500);
    tracker.step({ type: 'members-changed' });
    expect(fetched(tracker.ticks(4_000))).toEqual([]);
    expect(fetched(tracker.join('a'))).toEqual([[0, 1, 2, 3]]);
  });

  it('waits for announcements when the last holder is gone, but not forever while members keep changing', () => {
    const tracker = new Tracker();
    tracker.announce('holder');
    expect(fetched(tracker.join('a'))).toEqual([]);
    expect(fetched(tracker.step({ type: 'gone', peer: host('holder') }))).toEqual([]);
    const effects = Array.from({ length: 8 }, () => [
      ...tracker.step({ type: 'members-changed' }),
      ...tracker.ticks(500),
      ...tracker.join('a'),
    ]).flat();
    expect(fetched(effects)).toHaveLength(1);
  });

  it('returns the seeder, holders and participants as peers', () => {
    const tracker = new Tracker();
    expect(peers(tracker.join('a'))).toEqual(['self']);
    expect(peers(tracker.join('b'))).toEqual(['a', 'self']);
    const other = new Tracker();
    other.announce('h');
    expect(fetched(other.join('a'))).toEqual([]);
    expect(peers(other.join('b'))).toEqual(['a', 'h']);
  });

  it('prefers holders in the zone of the requester', () => {
    const tracker = new Tracker();
    for (const name of ['a1', 'a2', 'a3', 'a4']) tracker.announce(name, 'a');
    for (const name of ['b1', 'b2']) tracker.announce(name, 'b');
    const zonesFor = (zone: string) =>
      peers(tracker.join(`from-${zone}`, { zone })).filter((name) => /^[ab]\d$/.test(name));
    expect(zonesFor('a').map((name) => name.charAt(0))).toEqual(['a', 'a', 'a']);
    expect(zonesFor('b').map((name) => name.charAt(0))).toEqual(['a', 'b', 'b']);
  });

  it('waits for announcements after it starts, and for all rejoins if a host has pieces', () => {
    const cold = new Tracker();
    cold.step({ type: 'members-changed' });
    expect(fetched(cold.join('a'))).toEqual([]);
    expect(fetched(cold.ticks(1_000))).toEqual([[0, 1, 2, 3]]);
    const begun = new Tracker();
    begun.step({ type: 'members-changed' });
    expect(fetched(begun.join('a'))).toEqual([]);
    expect(fetched(begun.join('b', { have: have(0, 1) }))).toEqual([]);
    expect(fetched(begun.ticks(2_000))).toEqual([]);
    expect(fetched(begun.ticks(500))).toEqual([[2, 3]]);
  });

  it('cancels the fetch when a holder appears or no host wants the blob any more', () => {
    const tracker = new Tracker();
    tracker.join('a');
    expect(tracker.announce('h')).toEqual([{ type: 'cancel-origin', digest }]);
    const other = new Tracker();
    other.join('a');
    expect(other.step({ type: 'leave', from: host('a'), digest })).toEqual([{ type: 'cancel-origin', digest }]);
  });

  it('is idle once all participants have the blob', () => {
    const tracker = new Tracker();
    tracker.announce('h');
    tracker.join('a');
    expect(isTrackerIdle(tracker.state)).toBe(false);
    tracker.announce('a');
    expect(isTrackerIdle(tracker.state)).toBe(true);
  });

  it('fetches lost pieces again after a short delay', () => {
    const tracker = new Tracker();
    tracker.join('a');
    for (const piece of [0, 1, 2, 3]) tracker.step({ type: 'origin-piece', digest, piece });
    tracker.step({ type: 'origin-ended', digest, failure: undefined });
    tracker.join('self', { have: have(0, 1), origin: undefined });
    expect(fetched(tracker.ticks(1_000))).toEqual([]);
    expect(fetched(tracker.ticks(1_000))).toEqual([[2, 3]]);
  });

  it('reports a failure for a few seconds and then retries', () => {
    const tracker = new Tracker();
    tracker.join('a');
    const failure = { code: 'upstream-denied', detail: 'No.' };
    tracker.step({ type: 'origin-ended', digest, failure });
    expect(tracker.join('a')).toMatchObject([{ type: 'joined', failure }]);
    expect(fetched(tracker.ticks(2_900))).toEqual([]);
    expect(fetched(tracker.ticks(200))).toEqual([[0, 1, 2, 3]]);
  });

  it('lengthens the rejoin interval in a large swarm, and keeps participants and failures for as long', () => {
    const tracker = new Tracker();
    const crowd = Array.from({ length: 50 }, (_, index) => `p${index}`);
    const joined = crowd.flatMap((name) => tracker.join(name));
    const intervals = joined.flatMap((effect) => (effect.type === 'joined' ? [effect.rejoinMs] : []));
    expect([intervals[0], intervals.at(-1)]).toEqual([2_000, 10_000]);
    tracker.ticks(25_000);
    expect(tracker.state.swarms.get(digest)?.participants.size).toBe(51);
    const failure = { code: 'upstream-denied', detail: 'No.' };
    tracker.step({ type: 'origin-ended', digest, failure });
    expect(fetched(tracker.ticks(1_000))).toEqual([]);
    for (const name of crowd) expect(tracker.join(name)).toMatchObject([{ type: 'joined', failure }]);
    expect(fetched(tracker.ticks(9_900))).toEqual([]);
    expect(fetched(tracker.ticks(200))).toEqual([[0, 1, 2, 3]]);
  });

  it('rejects a join with a different blob size', () => {
    const tracker = new Tracker();
    tracker.join('a');
    expect(tracker.join('b', { sizeBytes: sizeBytes + 1 })).toMatchObject([
      { type: 'joined', peers: [], failure: { code: 'not-ready' } },
    ]);
  });

  it('accepts a different size after a fetch produced nothing', () => {
    const tracker = new Tracker();
    tracker.join('liar', { sizeBytes: sizeBytes + 1 });
    tracker.ticks(5_000);
    tracker.step({
      type: 'origin-mismatch',
      digest,
      failure: { code: 'upstream-unavailable', detail: 'Other bytes.' },
    });
    expect(fetched(tracker.join('a'))).toEqual([[0, 1, 2, 3]]);
  });

  it('forgets finished swarms and departed hosts', () => {
    const tracker = new Tracker();
    tracker.announce('h');
    tracker.join('a');
    tracker.step({ type: 'gone', peer: host('a') });
    tracker.step({ type: 'gone', peer: host('h') });
    tracker.ticks(10_000);
    expect([tracker.state.swarms.size, tracker.state.holders.size, tracker.state.heldBy.size]).toEqual([0, 0, 0]);
  });

  it('gives all participants a similar number of neighbours', () => {
    const tracker = new Tracker();
    for (let index = 0; index < 200; index++) tracker.join(`p${index}`);
    const named = [...(tracker.state.swarms.get(digest)?.participants.values() ?? [])].map((one) => one.named);
    expect(Math.max(...named)).toBeLessThanOrEqual(20);
    expect(tracker.state.swarms.get(digest)?.seederNeighbours.size).toBe(trackerLimits.seederNeighbours);
  });
});
