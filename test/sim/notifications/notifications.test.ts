import { expect, it } from 'vitest';
import type { MemoryMesh } from '../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh } from '../framework/agent-scenario.ts';

async function addChannel(mesh: MemoryMesh, failure?: string): Promise<string[]> {
  const kinds: string[] = [];
  mesh.postWebhook = async (_url, body) => {
    kinds.push(...JSON.parse(body).incidents.map(({ kind }: { kind: string }) => kind));
    return failure;
  };
  const encryptedUrl = mesh.host(1).platform.notifications.encrypt('ops', 'https://hooks.test/secret');
  await mesh.run(1, { kind: 'notification.put', channel: 'ops', format: 'json', host: 'hooks.test', encryptedUrl });
  return kinds;
}

it('reports a lost host and its app once, also across a steward change', () =>
  onMesh({ hosts: 4 }, async (mesh) => {
    const kinds = await addChannel(mesh);
    const first = mesh.stewardOf('notifications');
    await deployed(mesh, 1, deployOf('web', 1, { constraints: [{ label: 'host', op: 'in', values: [`h${first}`] }] }));
    mesh.kill(first);
    await mesh.advance(90_000);
    expect(kinds).toEqual(['host.lost', 'app.down']);
    mesh.kill(mesh.stewardOf('notifications'));
    await mesh.advance(180_000);
    expect(kinds).toEqual(['host.lost', 'app.down', 'host.lost']);
  }));

it('stops after 8 attempts to report a failed deploy', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const kinds = await addChannel(mesh, 'HTTP 500');
    await begin(mesh, 1, deployOf('web', 1, { constraints: [{ label: 'host', op: 'in', values: ['none'] }] }));
    await mesh.advance(2_700_000);
    expect(kinds).toEqual(Array(8).fill('deploy.failed'));
  }));
