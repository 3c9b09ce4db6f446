import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { merge } from '../../../../../agent/foundation/mesh/core/records/merge.ts';
import { recordsOf, script } from '../records/scripts.ts';
import { hostId, SmallMesh, START_MS, signed } from './small-mesh.ts';

/** Deterministic numbers in [0, 1) from a seed (mulberry32 by Tommy Ettinger, public domain). */
function seeded(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

const versions = fc.array(
  fc.record({ at: fc.nat(), host: fc.nat({ max: 6 }), incarnation: fc.nat({ max: 2 }), sequence: fc.nat({ max: 50 }) }),
  { maxLength: 30 },
);

describe('anti-entropy', () => {
  it('converges from any initial state, even if a third of the messages are lost', async () => {
    await fc.assert(
      fc.property(
        fc.integer(),
        fc.integer({ min: 2, max: 5 }),
        script(40),
        versions,
        (seed, size, happenings, held) => {
          const mesh = new SmallMesh(size, seeded(seed), 1 / 3);
          const written = recordsOf(happenings);
          for (const [i, record] of written.entries()) {
            const member = mesh.members[Math.abs(seed + i * 7) % size];
            if (member !== undefined) merge(member.catalog, [record], START_MS);
          }
          for (const { at, host, incarnation, sequence } of held) {
            const member = mesh.members[at % size];
            member?.hosts.put(signed(hostId(host), incarnation, sequence), START_MS);
            member?.incarnations.set(hostId(host), incarnation);
          }
          // A repair needs six consecutive messages to arrive, and failed attempts back off exponentially.
          expect(mesh.converges(3_600_000)).toBe(true);
        },
      ),
      { numRuns: 60 },
    );
  });

  it('transfers a 3 MB catalog of 3,000 records to a new member in messages of at most 256 KiB', () => {
    const mesh = new SmallMesh(2, seeded(1));
    const [full] = mesh.members;
    for (let i = 0; i < 3_000; i++) full?.write(`apps/shop/app-${i}`, { text: 'x'.repeat(1_000) }, START_MS);
    expect(mesh.converges(30_000)).toBe(true);
    const sizes = mesh.sent.map(({ message }) => JSON.stringify(message).length);
    expect(Math.max(...sizes)).toBeLessThan(1.25 * 256 * 1024);
  });

  it('sends only summaries once all members have converged', () => {
    const mesh = new SmallMesh(3, seeded(2));
    for (const member of mesh.members) member.incarnations.set(hostId(0), 1);
    // The members first complete their version vectors.
    mesh.run(10_000);
    mesh.sent.length = 0;
    mesh.run(10_000);
    expect(new Set(mesh.sent.map(({ message }) => message.type))).toEqual(new Set(['summary']));
    // One summary per member per second, with 25 % of jitter.
    expect(mesh.sent.length).toBeGreaterThan(20);
    expect(mesh.sent.length).toBeLessThan(45);
  });
});
