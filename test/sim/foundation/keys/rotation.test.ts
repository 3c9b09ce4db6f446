import { expect, it } from 'vitest';
import { acmeRecord } from '../../../../agent/traffic/certificates/records.ts';
import { LETS_ENCRYPT_DIRECTORY } from '../../../../protocol/schemas/traffic/certificate.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { atEveryStep } from '../../framework/every-step.ts';

const never = new AbortController().signal;
const rotate = (mesh: MemoryMesh, via: number) => deployed(mesh, via, { kind: 'key.rotate' });
const statusOn = (mesh: MemoryMesh, via: number) => mesh.settle(mesh.host(via).platform.meshKeyStatus());
const evict = (mesh: MemoryMesh, via: number, host: number) =>
  mesh.run(via, { kind: 'member.evict', hostId: mesh.host(host).id, reason: 'test' });
const keysOn = async (mesh: MemoryMesh, host: number) =>
  (await mesh.host(host).folder('keys').list()).map(({ name }) => name);
const containers = (mesh: MemoryMesh) => mesh.hosts.flatMap(({ engine }) => engine.containers);

function setSecret(mesh: MemoryMesh, via: number, secret: string) {
  const encrypted = mesh.host(via).platform.secrets.encrypt('team', secret, Buffer.from(`${secret} value`));
  return mesh.run(via, { kind: 'secret.set', stack: 'team', secret, encrypted });
}

async function expectReadable(mesh: MemoryMesh, host: number, secret: string): Promise<void> {
  const constraints = [{ label: 'host', op: 'in' as const, values: [`h${host}`] }];
  const app = `${secret}${host}`;
  await deployed(mesh, host, deployOf(app, 1, { secrets: [{ name: secret, env: 'VALUE' }], constraints }));
  const { engine } = mesh.host(host);
  const { engineId = '' } = engine.containers.find(({ name }) => name.startsWith(`team-${app}-`)) ?? {};
  expect(engine.startedWith(engineId).env.VALUE).toBe(`${secret} value`);
}

const finished = { pendingRecords: 0, pendingHosts: [], isRotationSuggested: false };

it('a new key reaches a host that was offline, never an evicted one, and restarts nothing', () =>
  onMesh({ hosts: 4, latencyMs: 2 }, async (mesh) => {
    await setSecret(mesh, 1, 'db');
    await expectReadable(mesh, 1, 'db');
    await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'db1', host: 'a.internal', targetPort: 80 });
    await mesh.advance(2_000);
    const before = structuredClone(containers(mesh));
    const served = mesh.host(1).proxy.state?.certificates;
    mesh.kill(3);
    await evict(mesh, 1, 4);
    await mesh.advance(30_000);
    expect(await statusOn(mesh, 1)).toMatchObject({ isRotationSuggested: true });

    const id = await begin(mesh, 1, { kind: 'key.rotate' });
    await mesh.advance(300);
    // The secret, the CA and the route's certificate.
    expect(await statusOn(mesh, 1)).toMatchObject({ pendingRecords: 3, pendingHosts: ['h3'] });
    const warnings = [{ detail: 'These members receive the key when they return: h3' }];
    expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded', warnings });
    await mesh.restart(3);
    await mesh.advance(15_000);
    expect(await statusOn(mesh, 3)).toMatchObject(finished);
    expect(await keysOn(mesh, 4)).toEqual([]);
    expect(containers(mesh)).toEqual(before);
    expect(mesh.host(3).proxy.state?.certificates).toEqual(served);

    for (const host of [1, 2, 3]) mesh.kill(host);
    for (const host of [1, 2, 3]) await mesh.restart(host);
    await mesh.advance(15_000);
    await expectReadable(mesh, 3, 'db');

    const { certificates } = mesh.host(1).platform;
    const authority = await certificates.newAuthority();
    await mesh.run(1, { kind: 'ca.replace', ...authority, newAccount: certificates.newAcmeAccount() });
    await mesh.until(
      'the new CA',
      () => mesh.host(3).proxy.state?.certificates[0]?.certPem.includes(authority.id) === true,
    );
    expect((await certificates.authority(never)).subject).toContain(authority.id);
  }));

it('rotations on both sides of a partition lose nothing, and end with a key that no evicted host has', () =>
  onMesh({ hosts: 6, latencyMs: 2 }, async (mesh) => {
    const acme = { kind: 'acme.put', directory: LETS_ENCRYPT_DIRECTORY } as const;
    await mesh.run(1, { ...acme, email: 'old@example.com' });
    await setSecret(mesh, 1, 'old');
    await mesh.advance(2_000);
    mesh.partition([1, 2, 3], [4, 5, 6]);
    await mesh.advance(40_000);
    // Each side evicts a host to which the other side then gives its key.
    await evict(mesh, 1, 6);
    await evict(mesh, 4, 3);
    await rotate(mesh, 1);
    await setSecret(mesh, 1, 'left');
    await mesh.run(1, { ...acme, email: 'new@example.com' });
    await mesh.advance(5_000);
    await rotate(mesh, 4);
    await setSecret(mesh, 4, 'right');
    await mesh.advance(5_000);

    mesh.heal();
    await mesh.advance(60_000);
    const { id } = await statusOn(mesh, 1);
    for (const host of [1, 2, 4, 5]) expect(await statusOn(mesh, host)).toMatchObject({ ...finished, id });
    for (const host of [3, 6]) expect(await keysOn(mesh, host)).toEqual([expect.not.stringContaining(id)]);
    expect(mesh.host(5).services.catalog.get(acmeRecord.key())?.value.email).toBe('new@example.com');
    await expectReadable(mesh, 2, 'right');
    await expectReadable(mesh, 5, 'left');
    await expectReadable(mesh, 5, 'old');
  }));

it('rotates with one of two members, and re-encrypts when the other returns', () =>
  onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
    await setSecret(mesh, 1, 'db');
    mesh.kill(2);
    await mesh.advance(30_000);
    const { state, warnings } = await mesh.finished(1, await begin(mesh, 1, { kind: 'key.rotate' }));
    expect([state, warnings?.length]).toEqual(['succeeded', 2]);
    await mesh.restart(2);
    await mesh.advance(15_000);
    expect(await statusOn(mesh, 2)).toMatchObject(finished);
    await expectReadable(mesh, 2, 'db');
  }));

atEveryStep('key-rotation', {
  run: (play) =>
    onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
      await setSecret(mesh, 1, 'db');
      await play(mesh, async () => {
        const before = await statusOn(mesh, 1);
        return {
          start: (via) => begin(mesh, via, { kind: 'key.rotate' }),
          async check({ state }) {
            const status = await statusOn(mesh, 1);
            expect(status).toMatchObject(finished);
            expect(state).toBe(status.id === before.id ? 'cancelled' : 'succeeded');
          },
        };
      });
      await expectReadable(mesh, 3, 'db');
    }),
});
