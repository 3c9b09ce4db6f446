import { describe, expect, it } from 'vitest';
import { operationRecords } from '../../../../agent/foundation/catalog/records.ts';
import { networkRecords } from '../../../../agent/traffic/network/records.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { databaseImages } from '../../../framework/linked-containers.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { linksOn } from '../../data/links/link-scenario.ts';
import { begin, deployed, deployOf, keptBy, onEngines, onMesh } from '../../framework/agent-scenario.ts';
import { context, stackOn } from './stack-scenario.ts';

const options = { hosts: 3, latencyMs: 2, localImages: databaseImages, memoryBytes: 2 ** 33 };
const shown = (mesh: MemoryMesh, via = 1) => mesh.host(via).platform.stacks.get('shop')?.item;
const deployTool = (mesh: MemoryMesh, via = 1) =>
  deployed(mesh, via, { ...deployOf('tool', 1, { volumes: [{ name: 'notes', target: '/notes' }] }), stack: 'shop' });
const remove = (fields: Partial<CommandOf<'stack.delete'>> = {}) =>
  ({ kind: 'stack.delete', stack: 'shop', ...fields }) as const;

describe('a stack without a source', () => {
  it('is created by the deploy of an app, and stays while it keeps a volume', () =>
    onMesh(options, async (mesh) => {
      await deployTool(mesh);
      await mesh.advance(1_000);
      expect(shown(mesh, 2)).toMatchObject({
        status: 'deployed',
        apps: [{ name: 'tool', isFromSource: false, ready: 1 }],
      });
      await expect(stackOn(mesh).rollBack()).rejects.toThrow('is not deployed from a source');
      await expect(mesh.run(2, remove())).rejects.toThrow('its source did not create: tool');
      await deployed(mesh, 2, remove({ others: 'remove' }));
      expect(onEngines(mesh, 'tool')).toEqual([]);
      expect(shown(mesh, 2)).toMatchObject({ status: 'empty', others: [{ kind: 'volume', name: 'notes' }] });
      await deployed(mesh, 2, remove({ volumes: true }));
      expect(shown(mesh, 2)?.others).toEqual([{ kind: 'volume', name: 'notes' }]);
      await deployed(mesh, 2, remove({ others: 'remove', volumes: true }));
      expect(shown(mesh, 2)).toBeUndefined();
    }));

  it('keeps its settings when it gets a source, and when the first deploy of that source fails', () =>
    onMesh(options, async (mesh) => {
      const stack = stackOn(mesh);
      await mesh.run(1, { kind: 'stack.put', stack: 'shop', description: 'Ours' });
      await expect(stack.up({ web: 'command: ["sh", "-c", "exit 1"], restart: always' })).rejects.toThrow('failed');
      await stack.up({ web: '' });
      await mesh.run(1, { kind: 'stack.put', stack: 'shop', description: 'Still ours' });
      expect(shown(mesh)).toMatchObject({ description: 'Still ours', hasSource: true, deploy: { number: 2 } });
      await deployed(mesh, 1, remove());
      expect(shown(mesh)).toBeUndefined();
    }));
});

it('is degraded while the host of its database is lost', () =>
  onMesh(options, async (mesh) => {
    await stackOn(mesh).up({ web: '' });
    await linksOn(mesh).create('shop/db');
    const [database] = mesh.host(1).platform.containers({ app: 'db' });
    const lost = [1, 2, 3].find((number) => mesh.host(number).id === database?.hostId) ?? expect.unreachable();
    const via = (lost % 3) + 1;
    await mesh.until('a healthy stack', () => shown(mesh, via)?.health === 'healthy');
    mesh.partition(
      [lost],
      [1, 2, 3].filter((number) => number !== lost),
    );
    await mesh.until('the loss', () => shown(mesh, via)?.health === 'degraded');
    await mesh.advance(60_000);
    expect(shown(mesh, via)).toMatchObject({ health: 'degraded', apps: [{ name: 'web', health: 'healthy' }] });
  }));

it('says that a removed stack stays for the host of a data path, until its volumes are removed too', () =>
  onMesh(options, async (mesh) => {
    const web = { name: 'web', spec: { image: 'test:1', binds: ['/srv/web:/data'] }, dataPaths: ['/srv/web'] };
    const { stacks } = mesh.host(1).platform;
    await deployed(mesh, 1, await mesh.settle(stacks.deployCommand('shop', { document: { apps: [web] } }, context)));
    expect(await keptBy(mesh, 1, 'shop')).toContain('/srv/web');
    await deployed(mesh, 1, remove({ volumes: true }));
    expect(shown(mesh)).toBeUndefined();
  }));

describe('what the source of a stack did not create', () => {
  const withOthers = (play: (mesh: MemoryMesh) => Promise<void>) => () =>
    onMesh(options, async (mesh) => {
      const db = linksOn(mesh);
      await stackOn(mesh).up({ web: '', old: '' });
      await deployTool(mesh);
      await db.create('shop/db');
      await db.link('shop/db', 'shop');
      const encrypted = mesh.host(1).platform.secrets.encrypt('shop', 'key', Buffer.from('value'));
      await mesh.run(1, { kind: 'secret.set', stack: 'shop', secret: 'key', encrypted });
      await play(mesh);
    });
  const running = (mesh: MemoryMesh) => ['web', 'old', 'tool', 'db'].filter((app) => onEngines(mesh, app).length > 0);

  it(
    'survives a prune, a rollback, and a removal of only the source',
    withOthers(async (mesh) => {
      await stackOn(mesh).up({ web: '' }, { prune: true });
      expect(running(mesh)).toEqual(['web', 'tool', 'db']);
      await stackOn(mesh).rollBack();
      expect(running(mesh)).toEqual(['web', 'old', 'tool', 'db']);
      await deployed(mesh, 2, remove({ others: 'keep', volumes: true }));
      expect(running(mesh)).toEqual(['tool', 'db']);
      expect(shown(mesh, 2)?.others?.map(({ kind, name }) => `${kind} ${name}`)).toEqual([
        'app tool',
        'database db',
        'secret key',
        'volume notes',
      ]);
    }),
  );

  it(
    'stays if it was created after the removal began',
    withOthers(async (mesh) => {
      const id = await begin(mesh, 1, remove({ others: 'remove', volumes: true }));
      await mesh.run(1, { kind: 'volume.create', stack: 'shop', volume: 'new' });
      expect(await mesh.finished(1, id)).toMatchObject({
        state: 'succeeded',
        warnings: [{ detail: expect.stringContaining('new') }],
      });
      expect(shown(mesh)?.others).toEqual([{ kind: 'volume', name: 'new' }]);
    }),
  );

  it(
    'is removed only on request, and its data only with the volumes',
    withOthers(async (mesh) => {
      await expect(mesh.run(3, remove({ volumes: true }))).rejects.toThrow('did not create: tool, db');
      await deployed(mesh, 3, remove({ others: 'remove' }));
      expect(running(mesh)).toEqual([]);
      expect(shown(mesh, 3)?.others?.map(({ name }) => name)).toEqual(['db', 'key', 'notes']);
      await deployed(mesh, 3, remove({ others: 'remove', volumes: true }));
      await mesh.until('the data is gone', () => mesh.hosts.every(({ engine }) => engine.volumes.size === 0));
      expect(shown(mesh, 3)).toBeUndefined();
    }),
  );
});

describe('a network that is named after a stack, and is missing from its inventory', () => {
  it.each([
    ['the next deploy declares it', 'shop--default', remove()],
    ['the removal includes what the source did not create', 'shop--back', remove({ others: 'remove' })],
  ])('is removed with the stack if %s', (_, network, removal) =>
    onMesh({ ...options, hosts: 1 }, async (mesh) => {
      await mesh.run(1, { kind: 'network.create', network });
      await stackOn(mesh).up({ web: '' });
      await deployed(mesh, 1, removal);
      expect(mesh.host(1).services.catalog.keys(networkRecords.prefix())).toEqual([]);
    }),
  );
});

describe('a deploy on one side of a partition', () => {
  it.each([
    ['creates the stack too', false],
    ['changes the description later', true],
  ])('keeps its source if the other side %s', (_, exists) =>
    onMesh(options, async (mesh) => {
      const stack = stackOn(mesh);
      if (exists) await stack.up({ web: '' });
      await mesh.advance(1_000);
      mesh.partition([1, 2], [3]);
      await mesh.advance(60_000);
      await stack.up({ web: '', api: '' });
      await mesh.run(3, { kind: 'stack.put', stack: 'shop', description: 'Ours' });
      mesh.heal();
      const isMerged = (via: number) =>
        shown(mesh, via)?.description === 'Ours' && shown(mesh, via)?.deploy?.number === (exists ? 2 : 1);
      await mesh.until('both changes are everywhere', () => [1, 2, 3].every(isMerged), 120_000);
      const { files } = await mesh.settle(mesh.host(3).platform.stacks.source('shop', 'names'));
      expect(files).not.toEqual([]);

      // The record that lost the conflict is still in the history, and must not come back.
      await deployed(mesh, 1, remove());
      await mesh.run(1, { kind: 'stack.put', stack: 'shop' }, context);
      await mesh.advance(10_000);
      expect(shown(mesh)).toMatchObject({ status: 'empty', deploys: [] });
    }),
  );
});

describe('after a partition', () => {
  /** Deploys a stack with a time to live, and makes the first change with the majority and then the second on the cut-off host. */
  const across = (first: (mesh: MemoryMesh) => Promise<unknown>, second: typeof first, check: typeof first) => () =>
    onMesh(options, async (mesh) => {
      await stackOn(mesh).up({ web: '' }, { ttlMs: 3_600_000 });
      await mesh.advance(1_000);
      mesh.partition([1, 2], [3]);
      await mesh.advance(60_000);
      await first(mesh);
      await mesh.advance(1_000);
      await second(mesh);
      mesh.heal();
      await mesh.advance(60_000);
      await check(mesh);
    });
  const describeStack = (mesh: MemoryMesh) => mesh.run(3, { kind: 'stack.put', stack: 'shop', description: 'Ours' });
  const keepForEver = (mesh: MemoryMesh) => stackOn(mesh).up({ web: '' }, { ttlMs: 0 });
  const hasBoth = async (mesh: MemoryMesh) =>
    expect([1, 2, 3].map((via) => [shown(mesh, via)?.description, shown(mesh, via)?.expiresAt])).toEqual(
      Array(3).fill(['Ours', undefined]),
    );

  it('a later change of the settings has not brought back a time to live', across(keepForEver, describeStack, hasBoth));

  it('a deploy that one side continued is superseded if the other has removed its stack', () =>
    onMesh(options, async (mesh) => {
      const { catalog } = mesh.host(1).services;
      const first = (await begin(mesh, 1, await stackOn(mesh).commandOf({ web: '' }))) as OperationId;
      await mesh.until('the deploy', () => catalog.get(operationRecords.key(first)) !== undefined);
      // The removal ends the deploy that it knows, so the other side needs another one.
      const id = `${first.slice(0, -1)}${first.endsWith('0') ? 1 : 0}` as OperationId;
      const value = { ...catalog.get(operationRecords.key(first))?.value, id };
      await deployed(mesh, 1, remove());
      const write = { key: operationRecords.key(id), value };
      await mesh.settle(catalog.commit(catalog.draft([write])));
      expect(await mesh.finished(1, id, 90_000)).toMatchObject({
        state: 'superseded',
        problem: { code: 'superseded' },
      });
    }));

  it('a later deploy has not undone a change of the settings', across(describeStack, keepForEver, hasBoth));

  it(
    'a stack that was removed while it got a secret is listed until that is removed too',
    across(
      (mesh) => deployed(mesh, 1, remove()),
      (mesh) => {
        const encrypted = mesh.host(3).platform.secrets.encrypt('shop', 'key', Buffer.from('value'));
        return mesh.run(3, { kind: 'secret.set', stack: 'shop', secret: 'key', encrypted });
      },
      async (mesh) => {
        expect(shown(mesh)).toMatchObject({ status: 'empty', others: [{ kind: 'secret', name: 'key' }] });
        await deployed(mesh, 1, remove({ others: 'remove' }));
        await mesh.advance(10_000);
        expect(shown(mesh)).toBeUndefined();
      },
    ),
  );

  it(
    'a stack that was removed while its settings changed can be deployed again',
    across(
      (mesh) => deployed(mesh, 1, remove()),
      describeStack,
      async (mesh) => {
        expect(shown(mesh)).toMatchObject({ status: 'empty', description: 'Ours', deploys: [] });
        await stackOn(mesh).up({ web: '' });
      },
    ),
  );
});
