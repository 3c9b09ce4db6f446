import type { HostId } from '../../../../protocol/ids.ts';
import { invariant } from '../../framework/invariants.ts';
import { calmNetwork } from '../../framework/network.ts';
import { expectAgreement } from './invariants.ts';
import type { MeshWorld } from './mesh-world.ts';
import { keepBusy, minorityOf, scenario } from './scenario.ts';

const file = 'partition.test.ts';

/** Fails if a member of the majority considers itself isolated, until the returned function is called. */
function watchIsolation(mesh: MeshWorld, minority: ReadonlySet<HostId>): () => void {
  const { onEffect } = mesh;
  mesh.onEffect = (member, effect) => {
    onEffect(member, effect);
    const isMistake = effect.type === 'isolated-changed' && effect.isIsolated && !minority.has(member.hostId);
    invariant(!isMistake, 'the larger side goes on', () => member.hostId);
  };
  return () => {
    mesh.onEffect = onEffect;
  };
}

function expectIsolation(mesh: MeshWorld, minority: ReadonlySet<HostId>): void {
  for (const hostId of minority) {
    const { isIsolated } = mesh.member(hostId).mesh.membership;
    invariant(isIsolated, 'the smaller side knows that it is cut off', () => hostId);
  }
}

scenario(20, {
  name: 'when up to a third is partitioned, only that side is isolated, and the writes of both sides merge afterwards',
  file,
  sizes: 'upTo300',
  network: calmNetwork,
  clockSkewMsMax: 120_000,
  run: (mesh) => {
    const { world } = mesh;
    world.run(3_000);
    const minority = minorityOf(mesh);
    world.network.partition([mesh.ids.filter((id) => !minority.has(id)), [...minority]]);
    const stopWatching = watchIsolation(mesh, minority);
    keepBusy(mesh, 12_000, 500);
    world.run(12_000);
    expectIsolation(mesh, minority);
    stopWatching();
    world.network.heal();
    expectAgreement(mesh);
  },
});

scenario(29, {
  name: 'a member that stalls while it is cut off notices that the partition has healed',
  file,
  network: calmNetwork,
  run: (mesh) => {
    const { world } = mesh;
    world.run(3_000);
    const minority = minorityOf(mesh);
    world.network.partition([mesh.ids.filter((id) => !minority.has(id)), [...minority]]);
    world.run(12_000);
    expectIsolation(mesh, minority);
    for (const hostId of minority) world.stall(hostId, 3_000);
    world.network.heal();
    world.run(3_000);
    expectAgreement(mesh);
    world.run(5_000);
    for (const hostId of mesh.ids)
      invariant(!mesh.member(hostId).mesh.membership.isIsolated, 'no member is isolated', () => hostId);
  },
});
