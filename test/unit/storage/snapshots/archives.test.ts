import { execFileSync } from 'node:child_process';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { fromArchiveFile } from '../../../../agent/foundation/lib/archive-file.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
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

it('an admin imports and exports a file, and a guest can only list it', async () => {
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

  expect((await ask('guest', `${volume}/import`, file)).statusCode).toBe(403);
  expect((await ask('admin', `${volume}/restore`, file)).statusCode).toBe(415);
  expect((await ask('admin', `${volume}/import`, file.subarray(0, -1))).statusCode).toBe(400);
  const imported = (await ask('admin', `${volume}/import`, file)).json();
  expect(imported).toMatchObject({ origin: 'imported', sizeBytes: tar.length });
  expect(imported).not.toHaveProperty('encryptedKey');
  expect((await ask('guest', '/v1/snapshots')).json()).toEqual({ items: [imported] });

  const archive = `/v1/stacks/shop/volume-snapshots/${imported.id}/archive`;
  expect((await ask('guest', archive)).statusCode).toBe(403);
  expect(gunzipSync((await ask('admin', archive)).rawPayload).equals(tar)).toBe(true);
});
