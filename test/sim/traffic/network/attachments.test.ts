import { expect, it } from 'vitest';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

const app = { stack: 'team', app: 'web' };
const on = (...names: string[]) => deployOf('web', 1, { networks: names.map((name) => ({ name })) });
const refusalAt = (index: number, text: string) => ({
  code: 'invalid-request',
  message: expect.stringContaining(text),
  fieldErrors: [{ pointer: `/spec/networks/${index}/name` }],
});

it('a deploy, plan, version or rollback is refused unless all its networks can be joined', async () => {
  await onMesh({ hosts: 1 }, async (mesh) => {
    const { platform } = mesh.host(1);
    const run = (command: Command) => mesh.run(1, command);
    const unknown = refusalAt(1, 'shoal network create backend');
    const both = on('default', 'backend');
    const context = {
      actor: { id: 'ann', role: 'admin' },
      signal: new AbortController().signal,
    } as const;
    await expect(run(both)).rejects.toMatchObject(unknown);
    await expect(platform.plan(both, context)).rejects.toMatchObject(unknown);
    const spec = { image: 'test:1', networks: [{ name: 'default' }, { name: 'backend' }] };
    await expect(run({ kind: 'version.create', ...app, spec })).rejects.toMatchObject(unknown);
    await expect(run(on('default', 'default'))).rejects.toMatchObject(refusalAt(1, 'listed twice'));

    for (const number of [1, 2]) {
      const macvlan = { parent: `eth${number}`, subnet: `192.168.${number}.0/24`, range: `192.168.${number}.128/25` };
      await run({ kind: 'network.create', network: `lan${number}`, macvlan });
    }
    await expect(run(on('lan1', 'default', 'lan2'))).rejects.toMatchObject(refusalAt(2, 'both macvlan'));

    await run({ kind: 'network.create', network: 'backend' });
    await deployed(mesh, 1, both);
    await mesh.until('an endpoint', () => platform.appAddresses('team', 'web')[0]?.endpoints.length === 1);
    expect(platform.appAddresses('team', 'web')[0]?.address).toBe(mesh.host(1).dataplane.state?.apps[0]?.address);
    const leaving = await begin(mesh, 1, on('default'));
    await expect(run({ kind: 'network.delete', network: 'backend' })).rejects.toMatchObject({ code: 'conflict' });
    await mesh.finished(1, leaving);
    await run({ kind: 'network.delete', network: 'backend' });
    await expect(run({ kind: 'app.rollback', ...app, cluster: 'default' })).rejects.toMatchObject(unknown);
    await expect(run({ kind: 'app.deploy', ...app, cluster: 'default', version: 1 })).rejects.toMatchObject(unknown);
  });
});
