import { describe, expect, it } from 'vitest';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

describe('published ports', () => {
  it('go to the host that has their address, and keep it after the agent restarts', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      const port = { address: '192.0.2.7', host: 5432, container: 5432, protocol: 'tcp' } as const;
      const refused = await mesh.finished(1, await begin(mesh, 1, deployOf('db', 1, { ports: [port] })));
      expect(refused.problem?.detail).toContain('has no interface with address 192.0.2.7');

      mesh.host(2).machine.ownAddresses.push(port.address);
      await deployed(mesh, 1, deployOf('db', 1, { ports: [port] }));
      expect(mesh.host(2).engine.containers).toMatchObject([{ ports: [port] }]);
      mesh.kill(2);
      await mesh.restart(2);
      await mesh.advance(2_000);
      expect(mesh.host(2).platform.containers({ app: 'db' })).toMatchObject([{ ports: [port] }]);
    });
  });
});
