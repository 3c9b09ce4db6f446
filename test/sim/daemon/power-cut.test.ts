import { expect, it } from 'vitest';
import type { Admission } from '../../../agent/foundation/mesh/transport.ts';
import { onMesh } from '../framework/agent-scenario.ts';

it('a host that starts alone after a power cut dials the other members at their last known addresses', async () => {
  await onMesh({ hosts: 2 }, async (mesh) => {
    const dialled: Admission['addressesOf'][] = [];
    const make = mesh.network.transport.bind(mesh.network);
    mesh.network.transport = (hostId) => {
      const transport = make(hostId);
      const start = transport.start.bind(transport);
      transport.start = (admission) => {
        dialled.push((peer) => admission.addressesOf(peer));
        return start(admission);
      };
      return transport;
    };
    for (const number of [1, 2]) mesh.kill(number);
    await mesh.restart(1);
    const { id, name } = mesh.host(2);
    // The second address is the one that the host joined with.
    expect(dialled.map((addressesOf) => addressesOf(id))).toEqual([[`/memory/${id}`, `/memory/${name}`]]);
  });
});
