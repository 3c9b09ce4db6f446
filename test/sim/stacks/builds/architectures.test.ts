import { expect, it } from 'vitest';
import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed } from '../../framework/agent-scenario.ts';
import { composeWith, onShop, url } from '../deploys/git-scenario.ts';

const on = (host: string) => ({ deploy: { placement: { constraints: [`node.hostname == ${host}`] } } });
const archOf = ({ attempts }: Build) => attempts.at(-1)?.arch;

/** Makes h3 the only ARM host. It has the least free memory, so a build would otherwise avoid it. */
async function addArm(mesh: MemoryMesh): Promise<void> {
  Object.assign(mesh.host(3).machine.known, { arch: 'arm64' });
  await mesh.stopAgent(3);
  await mesh.restart(3);
  await mesh.advance(10_000);
  const constraints = [{ label: 'arch', op: '==' as const, values: ['arm64'] }];
  const spec = { image: 'test:1', memoryBytes: 2 ** 32, constraints };
  await deployed(mesh, 1, { kind: 'app.deploy', stack: 'edge', app: 'sensor', cluster: 'default', replicas: 1, spec });
}

it('builds each service of a push for its hosts, and again when it moves to another architecture', () =>
  onShop(async (shop) => {
    await addArm(shop.mesh);
    const built = () =>
      shop
        .builds()
        .map((build) => `${build.runsOn?.app} ${archOf(build)}`)
        .sort();
    shop.repository.commit(composeWith({ worker: { platform: 'linux/arm64' }, api: on('h1') }));
    expect(await shop.connect()).toMatchObject({ state: 'succeeded' });
    expect(built()).toEqual(['api amd64', 'web amd64', 'worker arm64']);

    const moved = composeWith({ worker: { platform: 'linux/arm64' }, api: on('h3') });
    expect(await shop.push(moved)).toMatchObject({ state: 'succeeded' });
    expect(built()).toEqual(['api amd64', 'api arm64', 'web amd64', 'worker arm64']);

    // Without a rule, the app stays with the architecture that it has.
    const free = { ...composeWith({ worker: { platform: 'linux/arm64' } }), 'api/code': '2' };
    expect(await shop.push(free)).toMatchObject({ state: 'succeeded' });
    expect(built()).toEqual(['api amd64', 'api arm64', 'api arm64', 'web amd64', 'worker arm64']);
  }, 3));

it("builds a definition's image for its app, and says why it waits while no such host builds", () =>
  onShop(async ({ mesh, repository }) => {
    await addArm(mesh);
    const allowBuilds = (builds: string | null) =>
      mesh.run(1, { kind: 'host.set', hostId: mesh.host(3).id, labels: { builds } });
    await allowBuilds('off');
    const spec = {
      git: { url, pollIntervalMs: 0 },
      recipe: { type: 'dockerfile', context: 'api' },
      repository: 'edge/sensor',
      deploy: { app: 'sensor' },
    } as const;
    await mesh.run(1, { kind: 'build-definition.put', stack: 'edge', name: 'sensor', spec });
    const commit = repository.commit({ 'api/code': '2' });
    await mesh.run(1, {
      kind: 'build.start',
      stack: 'edge',
      definition: 'sensor',
      trigger: 'manual',
      ref: 'refs/heads/main',
      commit,
    });
    const build = () => mesh.host(1).platform.builds.list('edge')[0];
    await mesh.until('a reason', () => build()?.detail?.includes('sensor runs on arm64 hosts') === true);
    await allowBuilds(null);
    await mesh.until('the image', () => build()?.state === 'succeeded', 120_000);
    expect(build()?.attempts).toMatchObject([{ hostName: 'h3', arch: 'arm64' }]);
  }, 3));
