import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import Docker from 'dockerode';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { DockerEngine } from '../../../../agent/foundation/docker/dockerode/docker-engine.ts';
import { engineSuite } from '../../../conformance/foundation/engine/engine.suite.ts';
import { RealHost } from './real-host.ts';
import { volumeFilesSuite } from './volume-files.suite.ts';

const host = new RealHost('engconf');
beforeAll(() => host.up());
afterAll(async () => {
  await host.down();
  rmSync(folder, { recursive: true });
});
/** Hosts of scripts/cluster share the disk of this machine. */
const folder = mkdtempSync(join(tmpdir(), 'shoal-engine-'));

volumeFilesSuite(host);

engineSuite('Docker by dockerode', async () => ({
  engine: new DockerEngine(host.socketPath),
  image: 'shoal-test:1',
  spareImage: 'shoal-test:3',
  pass: (ms) => sleep(ms),
  folder,
}));

it('a network gets another MTU only while no container has it, not even a stopped one', async () => {
  const docker = new Docker({ socketPath: host.socketPath });
  const engine = new DockerEngine(host.socketPath);
  const network = { name: 'sized', bridge: 'sized0', subnet: '10.77.0.0/24', gateway: '10.77.0.1' };
  const mtuAfter = async (mtu: number) => {
    await engine.ensureNetwork({ ...network, mtu }, new AbortController().signal);
    return Number((await docker.getNetwork(network.name).inspect()).Options?.['com.docker.network.driver.mtu']);
  };
  expect([await mtuAfter(1_420), await mtuAfter(1_370)]).toEqual([1_420, 1_370]);
  const container = await docker.createContainer({ Image: 'shoal-test:1', HostConfig: { NetworkMode: network.name } });
  expect(await mtuAfter(1_320)).toBe(1_370);
  await container.remove();
  expect(await mtuAfter(1_320)).toBe(1_320);
});
