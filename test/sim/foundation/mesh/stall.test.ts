import type { HostId } from '../../../../protocol/ids.ts';
import { calmNetwork } from '../../framework/network.ts';
import { expectAgreement, forbid } from './invariants.ts';
import type { MeshWorld } from './mesh-world.ts';
import { anyOf, keepBusy, scenario } from './scenario.ts';

const file = 'stall.test.ts';

scenario(40, {
  name: 'busy hosts with event loop stalls of up to 2.5 s and clocks minutes apart are not declared dead',
  file,
  sizes: 'upTo300',
  network: calmNetwork,
  clockSkewMsMax: 300_000,
  run: (mesh, members) => {
    const { world } = mesh;
    const forMs = members > 100 ? 10_000 : 30_000;
    forbid(mesh, 'dead');
    keepBusy(mesh, forMs, 500);
    for (let atMs = 2_000; atMs < forMs; atMs += 4_000) {
      world.after(atMs, () => {
        for (let stalled = 0; stalled < members / 10; stalled++) {
          world.stall(anyOf(mesh, mesh.ids), 500 + world.rng() * 2_000);
        }
      });
    }
    world.run(forMs + 3_000);
    expectAgreement(mesh);
  },
});

scenario(41, {
  name: 'converges with no false deaths when network paths stall for up to 2 s',
  file,
  network: calmNetwork,
  run: (mesh, members) => {
    const { world } = mesh;
    forbid(mesh, 'dead');
    keepBusy(mesh, 20_000, 500);
    for (let atMs = 1_000; atMs < 20_000; atMs += 500) {
      world.after(atMs, () => {
        for (let clogged = 0; clogged < members / 3; clogged++) {
          world.network.clog(anyOf(mesh, mesh.ids), anyOf(mesh, mesh.ids), world.nowMs + world.rng() * 2_000);
        }
      });
    }
    world.run(23_000);
    expectAgreement(mesh);
  },
});

scenario(42, {
  name: 'converges with no false deaths when clocks jump by minutes during writes',
  file,
  network: calmNetwork,
  clockSkewMsMax: 60_000,
  run: (mesh) => {
    const { world } = mesh;
    forbid(mesh, 'dead');
    keepBusy(mesh, 20_000, 500);
    for (let atMs = 1_000; atMs < 20_000; atMs += 2_000) {
      world.after(atMs, () => world.setClock(anyOf(mesh, mesh.ids), (2 * world.rng() - 1) * 120_000));
    }
    world.run(21_000);
    expectAgreement(mesh);
  },
});

scenario(43, {
  name: 'a host that stalls does not count that time against its suspects',
  file,
  network: calmNetwork,
  run: (mesh) => {
    const { world } = mesh;
    world.run(3_000);
    const suspect = anyOf(mesh, mesh.ids);
    forbid(mesh, 'dead', suspect);
    world.stall(suspect, 2_400);
    world.run(2_200);
    const holding = mesh.running.filter(({ mesh: state }) => state.membership.suspects.has(suspect));
    for (const { hostId } of holding) world.stall(hostId, 6_000);
    world.run(8_000);
    expectAgreement(mesh);
  },
});

scenario(44, {
  name: 'suspicions soon stop when congested links delay acks by seconds',
  file,
  network: { ...calmNetwork, delayMinMs: 700, delayMeanMs: 50 },
  run: (mesh) => {
    const { world } = mesh;
    world.run(20_000);
    forbid(mesh, 'suspect');
    world.run(20_000);
    expectAgreement(mesh);
  },
});

scenario(45, {
  name: 'no host is suspected when all hosts suddenly become short of CPU',
  file,
  network: calmNetwork,
  run: (mesh) => {
    const { world } = mesh;
    world.run(5_000);
    forbid(mesh, 'suspect');
    // Handling one message takes several event loop iterations.
    world.network.options = { ...calmNetwork, delayMeanMs: 300 };
    for (const hostId of mesh.ids) waitForTurns(mesh, hostId, world.nowMs + 20_000);
    world.run(25_000);
    expectAgreement(mesh);
  },
});

/** Until the given time, the member gets CPU only occasionally and then handles everything that has arrived. */
function waitForTurns(mesh: MeshWorld, hostId: HostId, untilMs: number): void {
  const { world } = mesh;
  if (world.nowMs >= untilMs) return;
  const waitMs = world.rng() * 400;
  world.stall(hostId, waitMs);
  world.after(waitMs + 5, () => waitForTurns(mesh, hostId, untilMs));
}
