import { expect, it } from 'vitest';
import { begin, deployed, deployOf, drain, onMesh } from '../../framework/agent-scenario.ts';

it('keeps an app apart from one that was running before the agent restarted', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 1));
    mesh.kill(1);
    await mesh.restart(1);
    await mesh.advance(3_000);
    const related = (rule: 'with' | 'apart') => deployOf(rule, 1, { affinity: [{ app: 'db', rule, required: true }] });
    expect(await mesh.finished(1, await begin(mesh, 1, related('apart')))).toMatchObject({ state: 'failed' });
    await deployed(mesh, 1, related('with'));
  }));

it('keeps a host cordoned if it was so before a drain that is cancelled', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 4));
    const { id: hostId } = mesh.host(2);
    await mesh.run(1, { kind: 'host.set', hostId, cordoned: true });
    const id = await drain(mesh, 1, 2);
    await mesh.cancel(1, id);
    expect(await mesh.finished(1, id)).toMatchObject({ state: 'cancelled' });
    await mesh.advance(500);
    expect(mesh.host(1).platform.host(hostId)).toMatchObject({ cordoned: true });
  }));
