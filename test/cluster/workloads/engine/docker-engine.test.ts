import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll } from 'vitest';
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
