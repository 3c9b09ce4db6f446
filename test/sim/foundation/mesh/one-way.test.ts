import { calmNetwork } from '../../framework/network.ts';
import { expectAgreement, forbid } from './invariants.ts';
import { anyOf, keepBusy, minorityOf, scenario } from './scenario.ts';

const file = 'one-way.test.ts';

scenario(21, {
  name: 'converges after a one-way partition',
  file,
  sizes: 'upTo300',
  network: calmNetwork,
  run: (mesh) => {
    const { world } = mesh;
    world.run(3_000);
    const minority = minorityOf(mesh);
    world.network.partition([mesh.ids.filter((id) => !minority.has(id)), [...minority]], true);
    keepBusy(mesh, 8_000, 500);
    world.run(8_000);
    world.network.heal();
    expectAgreement(mesh);
  },
});

scenario(22, {
  name: 'indirect probes prevent suspicions when individual links are cut in one direction',
  file,
  network: calmNetwork,
  run: (mesh, members) => {
    const { world } = mesh;
    world.run(2_000);
    for (let cuts = 0; cuts < members / 3; cuts++) world.network.cut(anyOf(mesh, mesh.ids), anyOf(mesh, mesh.ids));
    forbid(mesh, 'suspect');
    world.run(members > 100 ? 8_000 : 20_000);
    world.network.heal();
    expectAgreement(mesh);
  },
});
