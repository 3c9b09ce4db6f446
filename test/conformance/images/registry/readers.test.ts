import { expect, it, onTestFinished, vi } from 'vitest';
import { IMAGE_TYPE } from '../../../framework/random-image.ts';
import { layerOf, manifestOf } from './client.ts';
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

it.each([
  ['docker/28.2.2 containerd-client/2.1', [403, 403, 403, 200]],
  ['buildkit/v0.8', [403, 403, 403, 200]],
  ['skopeo/1.9.3', [200, 200, 206, 200]],
])('decides whether %s gets a manifest with URLs, also as a blob', async (userAgent, statuses) => {
  const { client, dispose } = await memoryWorld();
  onTestFinished(dispose);
  const config = await client.pushBlob('a/b', Buffer.from('{}'));
  const manifest = manifestOf({ config: { ...layerOf(Buffer.from('{}')), urls: ['http://127.0.0.1/'] }, layers: [] });
  await client.pushManifest('a/b', '1', manifest);
  const blob = `blobs/${await client.pushBlob('a/b', manifest.bytes)}`;
  const get = async (path: string, headers = {}) =>
    (await client.ask('GET', `/v2/a/b/${path}`, { headers: { 'User-Agent': userAgent, ...headers } })).status;
  const replies = [get('manifests/1'), get(blob), get(blob, { Range: 'bytes=9-' }), get(`blobs/${config}`)];
  expect(await Promise.all(replies)).toEqual(statuses);
});
