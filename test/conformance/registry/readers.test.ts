import { expect, it, onTestFinished, vi } from 'vitest';
import { IMAGE_TYPE } from '../../framework/random-image.ts';
import { memoryWorld } from './world.ts';

it.each([
  { userAgent: 'docker/20.10.24+dfsg1 go/go1.19.8 os/linux arch/amd64', reader: 'engine' },
  { userAgent: 'Docker-Client/20.10.24+dfsg1 (linux)', reader: undefined },
  { userAgent: 'skopeo/1.9.3', reader: undefined },
])('reports to the backend whether $userAgent is a Docker engine', async ({ userAgent, reader }) => {
  const { backend, client, dispose } = await memoryWorld();
  onTestFinished(dispose);
  const digest = backend.addUpstream('docker.io/team/app', '1', IMAGE_TYPE, Buffer.from('{}'));
  const manifest = vi.spyOn(backend, 'manifest');
  await client.ask('GET', '/v2/docker.io/team/app/manifests/1', { headers: { 'User-Agent': userAgent } });
  expect(manifest.mock.calls).toEqual([['docker.io/team/app', digest, expect.any(AbortSignal), reader]]);
});
