import { calmNetwork, roughNetwork } from '../../framework/network.ts';
import { expectAgreement, forbid } from './invariants.ts';
import { keepBusy, scenario } from './scenario.ts';

const file = 'loss.test.ts';
const busyMs = (members: number): number => (members > 100 ? 8_000 : 20_000);

scenario(10, {
  name: 'converges after a period of 25 % packet loss, duplication and reordering',
  file,
  sizes: 'upTo300',
  network: roughNetwork,
  run: (mesh, members) => {
    keepBusy(mesh, busyMs(members), 250);
    mesh.world.run(busyMs(members));
    mesh.world.network.options = calmNetwork;
    expectAgreement(mesh);
  },
});

scenario(11, {
  name: 'under permanent 25 % packet loss, live members refute suspicions before they are declared dead',
  file,
  network: roughNetwork,
  run: (mesh, members) => {
    forbid(mesh, 'dead');
    mesh.world.run(members > 100 ? 10_000 : 30_000);
  },
});
