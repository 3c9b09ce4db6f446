import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { Encrypter } from 'age-encryption';
import { expect, it, onTestFinished } from 'vitest';
import { readConfig } from '../../../../agent/daemon/config.ts';
import { restoreAgent } from '../../../../agent/daemon/main.ts';
import { encodeEntry } from '../../../../agent/data/backups/archive.ts';
import { writeDescription, writePart, writeSummary } from '../../../../agent/data/backups/transfer/parts.ts';
import { newCatalog } from '../../../../agent/foundation/mesh/core/records/catalog.ts';
import { encodeRecord } from '../../../../agent/foundation/mesh/core/records/codec.ts';
import { draft } from '../../../../agent/foundation/mesh/core/records/draft.ts';
import { FakeIdentity } from '../../../../agent/foundation/mesh/identity-fake.ts';
import { LevelStore } from '../../../../agent/foundation/mesh/level/level-store.ts';
import { storedRecords } from '../../../../agent/foundation/mesh/mesh-disk.ts';
import { encryptBackup } from '../../../../protocol/data/backup-file.ts';
import { DATA_FORMAT } from '../../../../protocol/version.ts';
import { FakeApi } from '../../cli/api-fake.ts';
import { shoal } from '../../cli/io-fake.ts';

const PASSPHRASE = 'correct horse battery';
const { hostId } = new FakeIdentity('old');
const kept = {
  'future/kind': { text: randomBytes(90_000).toString('base64') },
  'accesstokens/robot': { type: 'robot' },
};
const dropped = {
  [`members/${hostId}`]: { hostId, name: 'old' },
  'tokens/join': {},
  'machines/pool/pool-1': {},
  'accesstokens/session': { type: 'session' },
  'accesstokens/root': { type: 'robot', hostId },
  'runs/team/job/1': { state: 'pending' },
};

function catalogArchive(version = DATA_FORMAT): Buffer {
  const values = { ...kept, ...dropped, 'operations/1': { state: 'running' } };
  const writes = Object.entries(values).map(([key, value]) => ({ key, value: JSON.stringify(value) }));
  const drafted = draft(newCatalog(), writes, hostId, 1_000);
  if (!drafted.ok) throw new Error(drafted.reason);
  return Buffer.concat([
    encodeEntry({ type: 'shoal-backup', version, createdAt: new Date(0).toISOString(), firstKey: '07'.repeat(32) }),
    ...drafted.records.map((record) =>
      encodeEntry({ type: 'record', record: Buffer.from(encodeRecord(record)).toString() }),
    ),
    encodeEntry({ type: 'end' }),
  ]);
}

const id = `bk_${'0'.repeat(26)}`;
const definition = { refs: [], sizeBytes: 0, addedBytes: 0 };
const facts = { cause: 'manual', takenAt: new Date(0).toISOString(), createdBy: 'ann', places: ['mesh'], failed: [] };
const mesh = { ...facts, id, meshId: 'old', definition, hostPaths: [] };
const archive = Buffer.concat([
  await buffer(writeDescription({ version: DATA_FORMAT, lineage: '', mesh, stacks: [], images: [] }, true)),
  await buffer(writePart({ type: 'catalog' }, ReadableStream.from([catalogArchive()]))),
  writeSummary({ missingBlobs: 0, deniedImages: 0 }),
]);

function encrypt(content: Uint8Array, passphrase = PASSPHRASE): Promise<Uint8Array> {
  const encrypter = new Encrypter();
  encrypter.setPassphrase(passphrase);
  encrypter.setScryptWorkFactor(2);
  return encrypter.encrypt(content);
}

async function hostWith(file: Uint8Array) {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-backup-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const [path, dataDir] = [join(directory, 'mesh.age'), join(directory, 'data')];
  await writeFile(path, file);
  return {
    path,
    dataDir,
    restore: () =>
      restoreAgent(readConfig({ SHOAL_NETWORK: 'off' }, { dataDir, name: 'new' }), {
        path,
        passphrase: PASSPHRASE,
        signal: new AbortController().signal,
      }),
  };
}

it('restores unknown kinds, but no members, join tokens, sessions or running work', async () => {
  const { dataDir, restore } = await hostWith(await encrypt(archive));
  expect(await restore()).toMatchObject({
    missingHosts: ['old'],
    warnings: [expect.stringContaining('pool/pool-1. They cost money')],
  });
  const store = await LevelStore.open(join(dataDir, 'store'));
  const records = await Array.fromAsync(storedRecords(store)).finally(() => store.close());
  const values = Object.fromEntries(records.map(({ key, value }) => [key, JSON.parse(value)]));
  expect(values).toMatchObject({ ...kept, 'operations/1': { state: 'superseded' } });
  expect(Object.keys(dropped).filter((key) => key in values)).toEqual([]);
  await expect(restore()).rejects.toMatchObject({ code: 'already-exists' });
});

it.each([
  ['a wrong passphrase', () => encrypt(archive, 'another one'), 'passphrase is wrong'],
  ['a backup of a lower format', () => encrypt(catalogArchive(1)), 'has a data format that'],
  ['a backup of a higher format', () => encrypt(catalogArchive(DATA_FORMAT + 1)), 'has a data format that'],
  ['a truncated file', async () => (await encrypt(archive)).subarray(0, -1), 'truncated'],
  ['a truncated archive', () => encrypt(archive.subarray(0, -1)), 'truncated'],
  ['a modified file', async () => (await encrypt(archive)).fill(0, 80_000, 80_032), 'damaged'],
  ['the backup of a stack', async () => encrypt(await buffer(writeDescription({}, false))), 'shoal backup upload'],
  ['an empty file', async () => new Uint8Array(), 'not a Shoal backup'],
])('%s changes nothing', async (_name, file, message) => {
  const { dataDir, restore } = await hostWith(await file());
  await expect(restore()).rejects.toThrow(message);
  expect(existsSync(dataDir)).toBe(false);
});

it('does not save a download that ended early', async () => {
  const file = await encryptBackup(ReadableStream.from([archive.subarray(0, -300)]), PASSPHRASE);
  await expect(Array.fromAsync(file)).rejects.toThrow('ended the download early');
});

it('does not replace an earlier backup with one that lacks a volume', async () => {
  const { path } = await hostWith(Buffer.from('earlier'));
  const api = await FakeApi.start();
  onTestFinished(() => api.stop());
  api.on(`GET /v1/backups/${id}/archive`, (reply) => reply.end(writeSummary({ missingBlobs: 1, deniedImages: 0 })));
  await writeFile(`${path}.key`, PASSPHRASE);
  const result = await shoal(api.url, ['backup', 'download', id, '-o', path, '--passphrase-file', `${path}.key`]);
  expect(result).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('mesh.age.incomplete') });
  expect(await readFile(path, 'utf8')).toBe('earlier');
  expect(existsSync(`${path}.incomplete`)).toBe(true);
});

it('reports a wrong passphrase of an upload as such', async () => {
  const { path } = await hostWith(await encrypt(archive, 'another one'));
  const api = await FakeApi.start();
  onTestFinished(() => api.stop());
  await writeFile(`${path}.key`, PASSPHRASE);
  const { stderr } = await shoal(api.url, ['backup', 'upload', path, 'shop', '--passphrase-file', `${path}.key`]);
  expect(stderr).toContain('passphrase is wrong');
});

it.each(['download', 'upload'])('refuses to %s where the key would take the memory of the apps', async (verb) => {
  const { path } = await hostWith(await encrypt(archive));
  const api = await FakeApi.start();
  onTestFinished(() => api.stop());
  await writeFile(`${path}.key`, PASSPHRASE);
  const names = verb === 'download' ? [id, '-o', path] : [path, 'shop'];
  const stderrWith = async (swapKiB: number) => {
    const meminfo = `MemTotal:  480000 kB\nMemAvailable:  204800 kB\nSwapFree:  ${swapKiB} kB\n`;
    return (await shoal(api.url, ['backup', verb, ...names, '--passphrase-file', `${path}.key`], { meminfo })).stderr;
  };
  expect(await stderrWith(0)).toMatch(/needs 288.* of memory.*only 200.*on your own computer/s);
  expect(await stderrWith(1_000_000)).not.toContain('of memory');
});

it('warns that the old mesh can delete an off-site backup during its restore', async () => {
  const { path, dataDir } = await hostWith(Buffer.from(PASSPHRASE));
  const env = { DOCKER_HOST: `unix://${dataDir}.sock`, SHOAL_DOCKER_SOCKET: `${dataDir}.sock` };
  const stderrOf = async (source: string, ...flags: string[]) => {
    const args = ['agent', 'restore', source, '--passphrase-file', path, '--data-dir', dataDir, ...flags];
    return (await shoal('http://127.0.0.1:1', args, { env })).stderr;
  };
  const target = ['s3:http://127.0.0.1:1/bucket', '--access-key-id', 'key', '--secret-key-file', path] as const;
  expect(await stderrOf(...target)).toContain('It can delete this backup');
  expect(await stderrOf(...target, '--check')).not.toContain('warning');
  expect(await stderrOf(path)).not.toContain('warning');
});
