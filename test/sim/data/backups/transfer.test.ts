import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import type { UploadRequest } from '../../../../agent/data/backups/transfer/api.ts';
import type { PortableDefinition, PortableStack } from '../../../../agent/data/backups/transfer/core/portable-stack.ts';
import {
  readDownload,
  writeDescription,
  writePart,
  writeSummary,
} from '../../../../agent/data/backups/transfer/parts.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { hiddenBlobRecords } from '../../../../agent/images/blobs/records.ts';
import { manifestRecords, tagRecords } from '../../../../agent/images/registry/records.ts';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { descriptionOf, downloadOf } from '../../../framework/bombs/corpus.ts';
import { databaseImages } from '../../../framework/linked-containers.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { inject } from '../../foundation/access/api-scenario.ts';
import { deployed, onMesh } from '../../framework/agent-scenario.ts';
import { pulling, push, putUpstream, testImage } from '../../images/registry/image-scenario.ts';
import { context, stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { filesOf } from '../forks/fork-scenario.ts';
import { linksOn } from '../links/link-scenario.ts';
import { backUp, backupsAt, restoreOf } from './scenario.ts';
import { download } from './transfer-scenario.ts';

const developerOf = (team: string): Actor => ({ id: team, role: 'member', teams: [{ team, role: 'developer' }] });
const streamOf = (bytes: Uint8Array) => ReadableStream.from([bytes]);
const upload = (mesh: MemoryMesh, request: UploadRequest, file: Buffer, actor: Actor = context.actor) =>
  mesh.settle(mesh.host(1).platform.backupTransfers.upload(request, streamOf(file), actor, context.signal));

const [web, base] = [testImage('web', 1_000), testImage('base', 10)];
const pullable = [`shop/web@${web.digest}`, `bank/web@${web.digest}`, `docker.io/library/base@${base.digest}`];
const options = {
  hosts: 2,
  latencyMs: 2,
  memoryBytes: 2 ** 33,
  localImages: databaseImages,
  registry: pullable.map((image) => `127.0.0.1:5000/${image}`),
};

function addToDockerHub({ upstream }: MemoryMesh): void {
  for (const bytes of [base.config, ...base.layers]) upstream.addBlob(bytes);
  upstream.addManifest('https://registry-1.docker.io', 'library/base', '1', base.manifest, base.mediaType);
}

type Described = PortableStack & { definition: PortableDefinition };

async function unpack(file: Buffer) {
  const { description, parts } = await readDownload(new ByteReader(streamOf(file)), 'stack');
  const read = await Array.fromAsync(parts, async ({ content, ...part }) => ({ part, bytes: await buffer(content) }));
  return { stack: description as Described, parts: read };
}

/** Returns a file that an attacker has changed. */
async function forged(
  file: Buffer,
  change: (contents: Awaited<ReturnType<typeof unpack>>) => unknown,
): Promise<Buffer> {
  const contents = await unpack(file);
  change(contents);
  const parts = [
    writeDescription(contents.stack, false),
    ...contents.parts.map(({ part, bytes }) => writePart(part, streamOf(bytes))),
  ];
  return Buffer.concat([...(await Promise.all(parts.map(buffer))), writeSummary({ missingBlobs: 0, deniedImages: 0 })]);
}

const COMPOSE = `
services:
  web:
    image: shop/web:1
    volumes: ["one:/data"]
    networks: [default, back]
    secrets: [token]
    x-shoal: { routes: [{ route: "shop.test:80" }] }
  worker: { image: "base:1", environment: { MODE: $MODE } }
volumes: { one: {} }
networks: { back: {} }
secrets: { token: { file: token.txt } }
`;

it('moves a stack to another mesh and name, with its data, database, secrets, overrides and image', () =>
  onMesh(options, async (old) => {
    const db = linksOn(old);
    addToDockerHub(old);
    await push(old, 1, web, 'shop/web', '1');
    for (const name of ['team/db', 'team/unrelated']) await db.create(name);
    await old.run(1, { kind: 'stack.put', stack: 'shop' });
    await db.link('team/db', 'shop');
    const compose = { files: { 'compose.yaml': COMPOSE, 'token.txt': 'a-token' }, set: { MODE: 'fast' } };
    await deployed(
      old,
      1,
      await old.settle(db.platform().stacks.deployCommand('shop', { compose, prune: true }, context)),
    );
    await deployed(old, 1, { kind: 'app.scale', stack: 'shop', app: 'worker', cluster: 'default', replicas: 2 });
    for (const app of ['shop/web', 'team/db']) filesOf(old, app).set('row', app);
    const file = await download(old, { id: await backUp(old, {}), stack: 'shop' });
    expect(JSON.stringify((await unpack(file)).stack)).not.toMatch(/unrelated|enc1|refs|firstKey/);
    const { password } = new URL(await db.urlOf('team/db'));

    await onMesh({ ...options, seed: 2 }, async (mesh) => {
      const { platform } = mesh.host(1);
      addToDockerHub(mesh);
      const moved = linksOn(mesh);
      await expect(upload(mesh, { stack: 'store' }, file)).rejects.toThrow('other stacks can use: shop/web');
      const id = await upload(mesh, { stack: 'store', acceptNeeds: true }, file);
      expect(backupsAt(mesh.host(1))).toMatchObject([{ id, stack: 'store', cause: 'upload', state: 'complete' }]);
      await deployed(mesh, 1, await restoreOf(mesh, 'store'));
      expect(['store/web', 'store/db'].map((app) => filesOf(mesh, app).get('row'))).toEqual(['shop/web', 'team/db']);
      expect(await moved.urlOf('store/db')).toContain(password);
      const restored = await download(mesh, { id: await backUp(mesh, { stack: 'store' }), stack: 'store' });
      expect((await unpack(restored)).stack.definition.secrets).toContainEqual({
        name: 'token',
        valueBase64: btoa('a-token'),
      });
      expect(stackOn(mesh, 'store').overrides()).toEqual(['replicas']);
      expect(stackOn(mesh, 'store').routes()).toMatchObject([{ host: 'shop.test' }]);
      await mesh.settle(pulling(mesh.host(2), 'shop/web', '1'));
      const { diff, notices } = await mesh.settle(platform.stacks.plan('store', { compose: {} }, context));
      // Only the aliases and the hash of the secrets depend on the stack's name.
      const changed = diff?.filter(({ from, to }) => from?.replace('shop_', 'store_') !== to);
      expect([changed, notices.filter(({ level }) => level === 'error')]).toEqual([[], []]);

      await upload(mesh, { stack: 'again' }, await download(mesh, { id, stack: 'store' }));
      await mesh.run(1, { kind: 'ingress.put', domain: 'apps.test' });
      const { risks = [] } = await mesh.settle(platform.restores.plan('again', { as: 'copy' }, context));
      expect(risks[0]?.detail).toContain('domain=shop.test');
      const acceptedRisks = risks.map((risk) => risk.id);
      await deployed(mesh, 1, await restoreOf(mesh, 'again', { as: 'copy', acceptedRisks }));
      expect(filesOf(mesh, 'copy/web').get('row')).toBe('shop/web');
    });
  }));

it('refuses a hostile file and keeps nothing of it, or confines it to its stack', () =>
  onMesh(options, async (mesh) => {
    const [red, { catalog }] = [developerOf('red'), mesh.host(1).services];
    for (const [team, stack] of [
      ['red', 'mine'],
      ['blue', 'bank'],
    ] as const) {
      await mesh.run(1, { kind: 'team.put', team });
      await mesh.run(1, { kind: 'stack.put', stack }, { actor: developerOf(team) });
    }
    await push(mesh, 1, web, 'bank/web', '1');
    await stackOn(mesh, 'bank').up({ web: 'image: "bank/web:1", volumes: ["one:/data"]' });
    const original = await download(mesh, { id: await backUp(mesh, { stack: 'bank' }), stack: 'bank' });
    const renamed = (stack: Described) => JSON.parse(JSON.stringify(stack).replaceAll('bank/web', 'mine/web'));
    const file = await forged(original, ({ stack }) => Object.assign(stack, renamed(stack)));
    const versionIn = ({ definition }: Described) => definition.versions[0] ?? expect.unreachable();
    const kept = () => [
      catalog.keys(manifestRecords.prefix()),
      catalog.keys(tagRecords.prefix()),
      catalog.list(hiddenBlobRecords.prefix()).filter(({ value }) => !value.isDeleted).length,
      backupsAt(mesh.host(1)).length,
    ];
    const before = kept();
    const server = { engine: 'postgres', version: '18', image: '127.0.0.1:5000/bank/web:1' };
    const database = { name: 'db', ...server, user: 'app', databaseName: 'app' };
    const attacks: [Buffer | Promise<Buffer>, string | RegExp][] = [
      [original, /namespace.*bank/],
      [forged(original, ({ stack }) => stack.images.pop()), 'image bank/web@'],
      [forged(file, ({ stack }) => delete versionIn(stack).resolvedImage), 'image mine/web:1'],
      [forged(file, ({ stack }) => Object.assign(versionIn(stack), { app: '../bank/web' })), 'damaged'],
      [forged(file, ({ stack }) => stack.volumes.push(...stack.volumes)), 'one twice'],
      [forged(file, ({ parts }) => parts.push(...parts)), 'damaged'],
      [forged(file, ({ parts }) => parts.at(-1)?.bytes.fill(1)), /digest/i],
      [
        forged(file, ({ stack }) =>
          stack.images.push(...stack.images.map((each) => ({ ...each, digest: each.blobs.at(-1) ?? each.digest }))),
        ),
        /manifest/i,
      ],
      [forged(file, ({ stack }) => Object.assign(stack.volumes[0] ?? {}, { database })), 'bank/web'],
      [downloadOf(`[${'0,'.repeat(300_000)}0]`), 'limit of 262144 values'],
      [file.subarray(0, -1), 'truncated'],
      [buffer(writeDescription({}, true)), 'whole mesh'],
    ];
    for (const [attack, message] of attacks) {
      await expect(upload(mesh, { stack: 'mine', acceptNeeds: true }, await attack, red)).rejects.toThrow(message);
      await mesh.advance(200);
      expect(kept(), String(message)).toEqual(before);
    }

    const privileged = await forged(file, ({ stack }) => {
      versionIn(stack).spec.binds = ['/:/host'];
      Object.assign(stack, { takenAt: '2999-01-01T00:00:00.000Z', cause: 'schedule', isDefault: true });
      Object.assign(stack.volumes[0] ?? {}, { stack: 'bank' });
      Object.assign(stack.definition.deploy ?? {}, { acceptedNeeds: ['binds=/:/host'] });
    });
    const id = await upload(mesh, { stack: 'mine' }, privileged, red);
    const [listed] = backupsAt(mesh.host(1), { id });
    expect(listed).toMatchObject({ cause: 'upload', volumes: [{ stack: 'mine' }] });
    expect(Date.parse(listed?.takenAt ?? '')).toBeLessThanOrEqual(mesh.clock.nowMs());
    await expect(restoreOf(mesh, 'mine')).rejects.toThrow('binds=/:/host');

    const backup = await upload(mesh, { stack: 'mine' }, await forged(file, ({ parts }) => parts.shift()), red);
    await expect(restoreOf(mesh, 'mine', { backup })).rejects.toThrow('mine/one');
  }));

it('lets a team upload one large definition at a time, and small ones meanwhile', () =>
  onMesh(options, async (mesh) => {
    for (const team of ['red', 'blue']) await mesh.run(1, { kind: 'team.put', team });
    const [red, blue] = [developerOf('red'), developerOf('blue')];
    const small = downloadOf(JSON.stringify(descriptionOf()));
    const large = downloadOf(JSON.stringify(descriptionOf({ note: ' '.repeat(2 * 1024 ** 2) })));
    const [isHeld, mayEnd] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    async function* slowly() {
      yield large.subarray(0, -1);
      isHeld.resolve();
      await mayEnd.promise;
      yield large.subarray(-1);
    }
    const first = mesh.host(1).platform.backupTransfers.upload({ stack: 'one' }, slowly(), red, context.signal);
    await mesh.settle(isHeld.promise);
    await expect(upload(mesh, { stack: 'two' }, large, red)).rejects.toThrow('with a large definition');
    await upload(mesh, { stack: 'two' }, small, red);
    await upload(mesh, { stack: 'three' }, large, blue);
    mayEnd.resolve();
    await mesh.settle(first);
    await upload(mesh, { stack: 'two' }, large, red);
  }));

it('claims a free name for the upload of a volume, and lets only its team download it', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    for (const team of ['red', 'blue']) await mesh.run(1, { kind: 'team.put', team });
    const authenticate = async (team: string) => developerOf(team);
    const platform = { ...mesh.host(1).platform, authenticate, isRevoked: () => false };
    const api = await createApi({ platform, log: silentLog });
    const send = (team: string, url: string, payload?: Buffer) => {
      const headers = { authorization: `Bearer ${team}`, 'content-type': 'application/gzip' };
      return inject(mesh, api, { url, headers, ...(payload && { method: 'POST', payload }) }, true);
    };
    const tar = pack();
    tar.entry({ name: './row' }, 'imported');
    tar.finalize();
    const [url, file] = ['/v1/stacks/new/backups?volume=data', gzipSync(await buffer(tar))];
    expect((await send('red', url, file.subarray(0, -1))).status).toBe(400);
    const added = JSON.parse((await send('red', url, file)).text);
    expect(added).toMatchObject({ cause: 'upload', volumes: [{ stack: 'new', name: 'data' }] });
    await deployed(mesh, 1, await restoreOf(mesh, 'new'));
    expect([...mesh.host(1).engine.volumes.values()].map(({ files }) => files.get('row'))).toEqual(['imported']);

    const ofMesh = await backUp(mesh, {});
    const statuses: number[] = [];
    for (const team of ['red', 'blue'])
      for (const path of [`${added.id}/archive`, `${ofMesh}/archive?stack=new`, `${ofMesh}/archive`])
        statuses.push((await send(team, `/v1/backups/${path}`)).status);
    expect(statuses).toEqual([200, 200, 403, 403, 404, 403]);
  }));

it('pins the image that the data of a database needs, if its saved server had another version', () => {
  const image = testImage('postgres', 10);
  const pinned = `docker.io/library/postgres@${image.digest}`;
  return onMesh({ ...options, localImages: [], registry: [`127.0.0.1:5000/${pinned}`] }, async (mesh) => {
    putUpstream(mesh, image, 'library/postgres', '18', 'https://registry-1.docker.io');
    await linksOn(mesh).create('team/db');
    const original = await download(mesh, { id: await backUp(mesh, { stack: 'team' }), stack: 'team' });
    const file = await forged(original, ({ stack }) => {
      for (const version of stack.definition.versions) {
        version.spec.image = 'postgres:19';
        version.resolvedImage = `docker.io/library/postgres@${base.digest}`;
      }
    });
    await upload(mesh, { stack: 'moved' }, file);
    await deployed(mesh, 1, await restoreOf(mesh, 'moved', { as: 'copy' }));
    await deployed(mesh, 1, await restoreOf(mesh, 'moved'));
    for (const stack of ['copy', 'moved'])
      expect(mesh.host(1).platform.versions(stack, 'db')).toMatchObject([
        { spec: { image: 'postgres:18' }, resolvedImage: pinned },
      ]);
  });
});
