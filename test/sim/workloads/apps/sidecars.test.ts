import { expect, it } from 'vitest';
import { guestView } from '../../../../agent/foundation/access/core/hide-config.ts';
import { diffVersions } from '../../../../agent/workloads/apps/core/version-diff.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, drain, MiB, onEngines, onMesh } from '../../framework/agent-scenario.ts';

const never = new AbortController().signal;
const URL = 'https://collector.test/';
const extra = (name: string, script: string) => ({ name, image: 'test:2', command: ['sh', '-c', script] });
const usual: Partial<VersionSpec> = {
  command: ['sh', '-c', 'echo app; sleep 100000'],
  initContainers: [extra('setup', 'echo prepared')],
  sidecars: [
    {
      ...extra('tail', 'cat /etc/tail.conf; sleep 100000'),
      memoryBytes: 16 * MiB,
      env: { TOKEN: 'hunter2' },
      files: [{ path: '/etc/tail.conf', content: 'shipped\n' }],
    },
  ],
};

async function logsOf(mesh: MemoryMesh, container?: string): Promise<string[]> {
  const options = { follow: false, ...(container === undefined ? {} : { container }) };
  const batches = mesh.host(1).platform.logs({ stack: 'team', app: 'web', replica: 0 }, options, never);
  const entries = (await mesh.settle(Array.fromAsync(batches))).flat();
  return entries.map((entry) => (entry.type === 'line' ? entry.text : entry.code)).sort();
}

const countOn = (mesh: MemoryMesh, number: number) => mesh.host(number).engine.containers.length;

it('places, reads, forwards and drains a replica with its sidecars and init containers', async () => {
  await onMesh({ hosts: 2, seed: 1 }, async (mesh) => {
    await mesh.run(1, { kind: 'log-forward.put', name: 'main', url: URL, stack: 'team' });
    await deployed(mesh, 1, deployOf('web', 2, usual));
    await mesh.advance(5_000);
    expect(
      mesh
        .host(1)
        .platform.containers({})
        .map(({ memoryBytes }) => memoryBytes / MiB),
    ).toEqual([80, 80]);
    expect(await logsOf(mesh)).toEqual(['app', 'prepared', 'shipped']);
    expect([await logsOf(mesh, 'tail'), await logsOf(mesh, 'main')]).toEqual([['shipped'], ['app']]);
    const forwarded = () => (mesh.collectors.lines.get(URL) ?? []).map(({ text }) => text).sort();
    await mesh.until('the forwarded lines', () => forwarded().length >= 6);
    expect(forwarded()).toEqual(['app', 'app', 'prepared', 'prepared', 'shipped', 'shipped']);

    expect(await mesh.finished(1, await drain(mesh, 1, 2))).toMatchObject({ state: 'succeeded' });
    expect([countOn(mesh, 1), countOn(mesh, 2)]).toEqual([8, 0]);
  });
});

it.each<[string, Partial<VersionSpec>, RegExp]>([
  ['an init container fails', { initContainers: [extra('setup', 'echo no database; exit 3')] }, /setup.*no database/],
  ['an init container hangs', { initContainers: [extra('setup', 'sleep 100000')] }, /within 20 ?s/],
  ['a sidecar crash-loops', { sidecars: [extra('tail', 'echo bad config; exit 2')] }, /tail.*bad config/],
])('rolls an upgrade back if %s', async (_what, change, reason) => {
  await onMesh({ hosts: 2, seed: 1 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1, usual));
    const upgrade = { ...deployOf('web', 1, { ...usual, ...change }), rollout: { healthyDeadlineMs: 20_000 } };
    const { state, problem } = await mesh.finished(1, await begin(mesh, 1, upgrade));
    expect([state, problem?.detail]).toEqual(['failed', expect.stringMatching(reason)]);
    await mesh.until('only the old replica', () => countOn(mesh, 1) + countOn(mesh, 2) === 4);
    expect(onEngines(mesh, 'web')).toEqual([expect.stringMatching(/ v1$/)]);
  });
});

it('rolls a version back if its sidecar crashes soon after the rollout', async () => {
  await onMesh({ hosts: 1, seed: 1 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1, usual));
    await deployed(mesh, 1, deployOf('web', 1, { sidecars: [extra('tail', 'sleep 15; exit 1')] }));
    await mesh.until('the rollback', () => onEngines(mesh, 'web').join() === '0@h1 v1');
  });
});

it("keeps a sidecar's digest in an upgrade of the main image, checks its secrets and hides its environment", async () => {
  const pinned = `team/tail@sha256:${'a'.repeat(64)}`;
  await onMesh({ hosts: 1, seed: 1, registry: [`127.0.0.1:5000/${pinned}`] }, async (mesh) => {
    const { platform, engine } = mesh.host(1);
    await deployed(mesh, 1, deployOf('web', 1));
    await deployed(mesh, 1, { ...deployOf('web', 1, usual), extraImages: { tail: pinned } });
    await deployed(mesh, 1, { kind: 'app.deploy', stack: 'team', app: 'web', cluster: 'default', image: 'test:2' });
    expect(engine.containers.find(({ name }) => name.endsWith('.tail'))?.image).toBe(`127.0.0.1:5000/${pinned}`);

    const versions = platform.versions('team', 'web');
    const seen = [versions, versions.map((version) => diffVersions(versions[0] ?? version, version))];
    expect(JSON.stringify(seen)).toContain('hunter2');
    expect(JSON.stringify([guestView(seen), engine.containers])).not.toContain('hunter2');

    const sidecars = [{ ...extra('tail', 'true'), secrets: [{ name: 'missing' }] }];
    await expect(mesh.run(1, deployOf('web', 1, { sidecars }))).rejects.toMatchObject({
      fieldErrors: [{ pointer: '/spec/sidecars/0/secrets/0/name' }],
    });
  });
});

it("refuses a host that cannot run a sidecar's image", async () => {
  await onMesh({ hosts: 1, seed: 1 }, async (mesh) => {
    const command = { ...deployOf('web', 1, usual), extraPlatforms: { tail: ['linux/s390x'] } };
    const { problem } = await mesh.finished(1, await begin(mesh, 1, command));
    expect(JSON.stringify(problem)).toMatch(/tail: .*s390x/);
  });
});
