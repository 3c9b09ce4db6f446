import { expect, it } from 'vitest';
import { seedRecords } from '../../../../agent/storage/archives/records.ts';
import { hashedName } from '../../../../protocol/compose/mapping/names.ts';
import { itemsOfTexts, packSeed } from '../../../../protocol/storage/seed-archive.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, onMesh } from '../../framework/agent-scenario.ts';
// The agent loads these on demand, which would take real time while the virtual clock runs.
import '../../../../agent/stacks/deploys/source/load-request.ts';
import 'tar-stream';

type Texts = Record<string, string>;
const context = { actor: { id: 'admin', role: 'admin' as const }, signal: new AbortController().signal };

function stackOn(mesh: MemoryMesh) {
  const { stacks, seeds } = mesh.host(1).platform;
  const request = (
    data: Texts,
    { mounts = './data:/data', command = 'sleep 100000', overwrite = Array.of<string>(), others = '' } = {},
  ) => {
    const web = `image: "test:1", command: [sh, -c, "${command}"], volumes: [${mounts}]`;
    const files = Object.fromEntries(Object.entries(data).map(([path, text]) => [`data/${path}`, text]));
    return { compose: { files: { ...files, 'compose.yaml': `services: { web: { ${web} }, ${others} }` } }, overwrite };
  };
  type Args = Parameters<typeof request>;
  const command = (...args: Args) => mesh.settle(stacks.deployCommand('shop', request(...args), context));
  const volume = (path = './data') =>
    mesh.hosts.flatMap(({ engine }) => engine.volumes.get(`shop.${hashedName(path)}`) ?? [])[0]?.files ??
    expect.unreachable();
  return {
    mesh,
    command,
    volume,
    files: () => Object.fromEntries(volume()),
    mounts: () =>
      mesh
        .host(1)
        .platform.versions('shop', 'web')
        .toSorted((a, b) => b.number - a.number)[0]?.spec.volumes,
    rollBack: async (to?: number) => deployed(mesh, 1, await mesh.settle(stacks.rollbackCommand('shop', to, context))),
    /** Deploys, and returns the plan as text. */
    async up(...args: Args) {
      const { apps, notices } = await mesh.settle(stacks.plan('shop', request(...args), context));
      await deployed(mesh, 1, await command(...args));
      return [apps[0]?.change, ...notices.map(({ detail }) => detail)].join('\n');
    },
    /** Fills a volume without a record of the files. */
    async seedUntracked(path: string, texts: Texts) {
      const name = hashedName(path);
      const seed = await mesh.settle(
        seeds.add('shop', name, packSeed(itemsOfTexts(texts)), context.actor, context.signal),
      );
      await deployed(mesh, 1, {
        kind: 'seed.copy',
        seed,
        mode: 'create',
        stack: 'shop',
        volume: name,
        toHostId: mesh.host(2).id,
      });
    },
  };
}
const scenario = (play: (stack: ReturnType<typeof stackOn>) => Promise<void>) => () =>
  onMesh({ hosts: 3, latencyMs: 2 }, (mesh) => play(stackOn(mesh)));

it(
  "a directory gets the user's changes and their rollback, and keeps the app's own files",
  scenario(async ({ mesh, up, volume, files, rollBack }) => {
    await up({ a: '1', 'old/b': '1' });
    volume().set('own', 'app');
    expect(await up({ a: '1', 'old/b': '1' })).toMatch(/^unchanged/);
    expect(await up({ a: '2', c: '2' })).toMatch(/^update.*deleted from its volume: old\/b.*Changed: a, c/s);
    expect(files()).toEqual({ a: '2', c: '2', own: 'app' });
    await rollBack();
    expect(files()).toEqual({ a: '1', 'old/b': '1', own: 'app' });
    for (const a of ['3', '4']) await up({ a });
    expect(await up({})).toMatch(/^unchanged/);
    expect(files()).toEqual({ a: '4', own: 'app' });
    const stored = () => mesh.host(1).services.catalog.keys(seedRecords.prefix()).length;
    await mesh.until('three versions are kept', () => stored() === 3);
    await deployed(mesh, 1, { kind: 'stack.delete', stack: 'shop', volumes: true });
    await mesh.until('none is kept', () => stored() === 0);
  }),
);

it(
  'nothing is copied once the app has changed a file, until the user overwrites it',
  scenario(async ({ up, volume, files }) => {
    await up({ a: '1', db: '1', gone: '1' });
    volume().set('db', 'live').set('taken', 'app').delete('gone');
    const next = { a: '2', db: '1', gone: '1', taken: '2' };
    expect(await up(next)).toMatch(/^unchanged.*db, gone, taken.*--overwrite \.\/data/s);
    expect(files()).toEqual({ a: '1', db: 'live', taken: 'app' });
    await expect(up(next, { overwrite: ['date'] })).rejects.toThrow('Cannot overwrite date');
    await up(next, { overwrite: ['data/'] });
    expect(files()).toEqual(next);
  }),
);

it(
  'a database that began in a missing directory is not overwritten by a local one',
  scenario(async ({ up, volume, files }) => {
    await up({});
    volume().set('db', 'live');
    expect(await up({ db: 'laptop', more: 'laptop' })).toContain('changed or deleted: db;');
    await up({ conf: '1' });
    expect(files()).toEqual({ db: 'live', conf: '1' });
  }),
);

it(
  'a failed deploy is undone, and a write after the plan is kept',
  scenario(async ({ mesh, up, command, volume, files }) => {
    await up({ a: '1' });
    const broken = await begin(mesh, 1, await command({ a: '2', b: '2' }, { command: 'exit 1' }));
    expect((await mesh.finished(1, broken, 240_000)).state).toBe('failed');
    expect(files()).toEqual({ a: '1' });
    const planned = await command({ a: '3', b: '3' });
    volume().set('a', 'late');
    expect((await mesh.finished(1, await begin(mesh, 1, planned))).problem?.detail).toContain(
      'the app has changed: a.',
    );
    expect(files()).toEqual({ a: 'late' });
  }),
);

it(
  'volumes without a record of their files count as changed, and stay separate',
  scenario(async ({ up, seedUntracked, files, mounts }) => {
    await seedUntracked('./data', { a: '1' });
    await seedUntracked('./data/logs', { line: 'app' });
    const options = { mounts: './data:/data, ./data/logs:/logs, ./data/b:/b:ro' };
    expect(await up({ a: '1', b: '2' }, options)).toMatch(/no record.*differs in: b;.*logs keeps its data/s);
    expect(files()).toEqual({ a: '1' });
    expect(mounts()?.map(({ name }) => name)).toEqual(['./data', './data/logs'].map(hashedName));
    await up({ a: '1', b: '2' }, { ...options, overwrite: ['./data'] });
    await up({ a: '3', b: '2' }, options);
    expect(files()).toEqual({ a: '3', b: '2' });
  }),
);

it(
  'a nested path stays with its data when the outer mount is removed',
  scenario(async ({ up, mounts }) => {
    const nested = { name: hashedName('./data'), subpath: { path: 'logs' } };
    await up({ a: '1' }, { mounts: './data:/data:ro, ./data/logs:/logs' });
    expect(mounts()).toMatchObject([{ name: nested.name }, nested]);
    expect(await up({ a: '1' }, { mounts: './data/logs:/logs' })).toContain('stays in the volume of ./data');
    expect(mounts()).toMatchObject([nested]);
  }),
);

it(
  "a deploy does not silently discard the app's writes to a file",
  scenario(async ({ mesh, up, mounts }) => {
    const single = { mounts: './data/db:/db' };
    await up({ db: '0' }, single);
    expect(await up({ db: '1' }, single)).not.toContain('discards');
    for (const copy of mesh.hosts.flatMap(({ files }) => [...files.copies.values()]))
      Object.assign(copy, { content: Buffer.from('live'), changedAtMs: 1 });
    await mesh.advance(3_000);
    expect(await up({}, single)).toMatch(/^unchanged.*stored copy is used: data\/db/s);
    await expect(up({ 'db/x': '' }, single)).rejects.toThrow('would discard what web has written');
    const plan = await up({ db: '1' }, { mounts: './data/db:/db, ./data:/data' });
    expect(plan).toContain('stays separate');
    expect(plan).not.toContain('discards');
    expect(mounts()).toMatchObject([{ target: '/data' }]);
    expect(await up({ db: '2' }, single)).toContain('discards what web has written to /db');
  }),
);

it(
  'a service with a nested path is replaced only for files that it sees',
  scenario(async ({ up, volume, rollBack }) => {
    const options = {
      mounts: './data/sub:/sub',
      others: 'whole: { image: "test:1", command: [sleep, "100000"], volumes: [./data:/data] }',
    };
    await up({ a: '1', 'sub/b': '1' }, options);
    expect(await up({ a: '2', 'sub/b': '1' }, options)).toMatch(/^unchanged/);
    expect(await up({ a: '2', 'sub/b': '2' }, options)).toMatch(/^update/);
    await rollBack();
    expect(await up({ a: '2', 'sub/b': '1' }, options)).toMatch(/^unchanged/);
    volume().set('a', 'app');
    expect(await up({ a: '3', 'sub/b': '3' }, options)).toMatch(/^unchanged/);
  }),
);

it(
  'a writable file keeps the order of its service, for drains',
  scenario(async ({ mesh, up }) => {
    const db = 'image: "test:1", command: [sleep, "100000"], volumes: [./data/db:/db]';
    await up({ db: '1' }, { mounts: '', others: `db: { ${db}, deploy: { update_config: { order: stop-first } } }` });
    expect(mesh.host(1).platform.versions('shop', 'db')[0]?.spec.files?.[0]?.writable?.stopFirst).toBe(true);
  }),
);
