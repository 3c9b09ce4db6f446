import { hash } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { memoryFile } from '../../../../protocol/build-context/file-tree.ts';
import { packContext } from '../../../../protocol/build-context/pack-context.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';

const packed = async (name: string, text: string) =>
  gzipSync(await buffer(packContext(new Map([[name, memoryFile(text)]]))));
const file = await packed('Dockerfile', 'FROM scratch');

async function upload(bytes: Buffer) {
  const mesh = await MemoryMesh.start({ hosts: 1 });
  onTestFinished(() => mesh.stop());
  const { buildContexts, builds } = mesh.host(1).platform;
  const ticket = await mesh.settle(buildContexts.add('shop', Readable.from([bytes]), new AbortController().signal));
  return { mesh, builds, redeem: (stack = 'shop') => buildContexts.redeem(stack, ticket) };
}

it('the ticket of an upload works only in its stack, and expires', async () => {
  const { mesh, redeem } = await upload(file);
  expect(redeem().digest, 'an image layer may have the same content').not.toContain(hash('sha256', file));
  expect(() => redeem('other')).toThrow('Upload it again');
  await mesh.advance(600_000);
  expect(redeem).toThrow('Upload it again');
});

it.each([
  ['a complete', file, { state: 'succeeded' }],
  ['a Node.js', await packed('./package.json', '{"scripts": {"start": "a"}}'), { state: 'succeeded' }],
  ['no unknown', await packed('README', ''), { state: 'failed', detail: expect.stringContaining('Add a Dockerfile') }],
  ['a truncated', file.subarray(0, -4), { state: 'failed', detail: expect.stringContaining('.tar.gz') }],
])('builds %s upload', async (_, bytes, expected) => {
  const { mesh, builds, redeem } = await upload(bytes);
  await mesh.run(1, {
    kind: 'build.upload',
    stack: 'shop',
    repository: 'shop/web',
    recipe: { type: 'dockerfile' },
    ...redeem(),
  });
  // zlib runs in real time.
  await expect.poll(() => mesh.advance(500).then(() => builds.list()), { timeout: 30_000 }).toMatchObject([expected]);
});

it('fails to pack a file whose size has changed', async () => {
  const entries = new Map([['log', { ...memoryFile('longer'), sizeBytes: 2 }]]);
  await expect(buffer(packContext(entries))).rejects.toThrow('"log" changed');
});
