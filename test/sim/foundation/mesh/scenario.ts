import { describe, it } from 'vitest';
import type { HostId } from '../../../../protocol/ids.ts';
import type { NetworkOptions } from '../../framework/network.ts';
import { intBetween, sample } from '../../framework/rng.ts';
import { runSeed, seedsFor } from '../../framework/seeds.ts';
import { watchInvariants } from './invariants.ts';
import { MeshWorld } from './mesh-world.ts';

const SEEDS = 6;
/** The number of seeds for the largest mesh, where each seed takes seconds of CPU time. */
const SEEDS_OF_LARGE = 1;
const sizes = { upTo30: [3, 30], upTo300: [3, 30, 300] } as const;

export interface Scenario {
  /** The test title. */
  readonly name: string;
  readonly file: string;
  readonly network: NetworkOptions;
  readonly clockSkewMsMax?: number;
  /** The largest mesh takes seconds of CPU time, so few scenarios use it. */
  readonly sizes?: keyof typeof sizes;
  readonly run: (mesh: MeshWorld, members: number) => void;
}

/** Runs a scenario on meshes of several sizes. `base` keeps its seeds distinct from those of other scenarios. */
export function scenario(
  base: number,
  { name, file, network, clockSkewMsMax = 0, sizes: which = 'upTo30', run }: Scenario,
): void {
  describe(name, () => {
    for (const [index, members] of sizes[which].entries()) {
      const isLarge = members > 100;
      it.each(seedsFor(10 * base + index, isLarge ? SEEDS_OF_LARGE : SEEDS))(
        `${members} members, seed %i`,
        { tags: isLarge ? ['long'] : [] },
        (seed) => {
          // A simultaneous start of hundreds of members would cost seconds of CPU time.
          const mesh = new MeshWorld({ seed, members, network, clockSkewMsMax, isSettled: isLarge });
          watchInvariants(mesh);
          runSeed(seed, `test/sim/foundation/mesh/${file}`, mesh.world.trace, () => run(mesh, members));
        },
      );
    }
  });
}

/** Picks a random member. */
export function anyOf(mesh: MeshWorld, ids: readonly HostId[]): HostId {
  const id = ids[intBetween(mesh.world.rng, 0, ids.length - 1)];
  if (id === undefined) throw new Error('no member to choose from');
  return id;
}

/** Picks between one member and a third of all members at random. */
export function minorityOf(mesh: MeshWorld): Set<HostId> {
  const size = intBetween(mesh.world.rng, 1, Math.floor(mesh.ids.length / 3));
  return new Set(sample(mesh.world.rng, mesh.ids, size));
}

/** Generates background load: every `everyMs`, one random member writes and another publishes its host record. */
export function keepBusy(mesh: MeshWorld, forMs: number, everyMs: number): void {
  const { world } = mesh;
  for (let atMs = everyMs; atMs < forMs; atMs += everyMs) {
    world.after(atMs, () => {
      const ids = mesh.running.map(({ hostId }) => hostId).sort();
      if (ids.length === 0) return;
      const writer = anyOf(mesh, ids);
      mesh.write(writer, `apps/shop/app-${intBetween(world.rng, 0, 9)}`, { at: Math.round(world.nowMs), by: writer });
      mesh.publishHost(anyOf(mesh, ids));
    });
  }
}
