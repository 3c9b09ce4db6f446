import { execFileSync } from 'node:child_process';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { fromArchiveFile } from '../../../../agent/foundation/lib/archive-file.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { seedRecords } from '../../../../agent/storage/archives/records.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';

const tar = execFileSync('tar', ['-c', '-C', import.meta.dirname, '.']);
const file = gzipSync(tar);

it.each([
  ['empty', Buffer.alloc(0)],
  ['truncated', file.subarray(0, -4)],
  ['damaged', file.map((byte, at) => (at === file.length - 6 ? byte ^ 1 : byte))],
  ['not compressed', tar],
  ['not a tar archive', gzipSync('select 1;')],
])('a file that is %s is refused', async (_what, bytes) => {
  await expect(buffer(fromArchiveFile(Readable.from([bytes])))).rejects.toThrow('Nothing was imported');
});

it('an admin uploads a seed, and a guest cannot', async () => {
  const mesh = await MemoryMesh.start({ hosts: 1 });
  const authenticate = async (id: string) => ({ id, role: id === 'admin' ? 'admin' : 'guest' }) as const;
  const api = await createApi({
    platform: { ...mesh.host(1).platform, authenticate, isRevoked: () => false },
    log: silentLog,
  });
  onTestFinished(() => api.close().finally(() => mesh.stop()));
  const ask = (token: string, url: string, payload?: Buffer) =>
    api.inject({
      url,
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/gzip' },
      ...(payload && { method: 'POST', payload }),
    });
  const volume = '/v1/stacks/shop/volumes/data';

  expect((await ask('guest', `${volume}/seeds`, file)).statusCode).toBe(403);
  expect((await ask('admin', `${volume}/move`, file)).statusCode).toBe(415);
  expect((await ask('admin', `${volume}/seeds`, file.subarray(0, -1))).statusCode).toBe(400);
  const imported = (await ask('admin', `${volume}/seeds`, file)).json();
  expect(mesh.host(1).services.catalog.get(seedRecords.key('shop', imported.id))?.value.sizeBytes).toBe(tar.length);
});
