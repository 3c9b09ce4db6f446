import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { resolvedSpec } from '../../../agent/workloads/placement/core/resolved-spec.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import type { Version, VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import { hostA, hostB, hostC, newWorld, World } from '../../framework/model-world.ts';
import { digestOf } from '../images/registry/fixtures.ts';

const spec: VersionSpec = { image: 'nginx:1' };
const deployed = { kind: 'app.deploy', stack: 'web', app: 'shop', cluster: 'default', replicas: 2, spec } as const;

describe('a refused command writes nothing, and reports a code, the cause and the field', () => {
  const MiB = 1024 * 1024;
  const withSpec = (change: Partial<VersionSpec>): Command => ({
    kind: 'version.create',
    stack: 'web',
    app: 'shop',
    spec: { ...spec, ...change },
  });
  const rows: { name: string; command: Command; code: string; detail?: string; pointers?: string[] }[] = [
    { name: 'a stack that does not exist', command: { kind: 'stack.delete', stack: 'x' }, code: 'not-found' },
    { name: 'a stack with apps', command: { kind: 'stack.delete', stack: 'web' }, code: 'conflict', detail: 'shop' },
    {
      name: 'an app in a stack that does not exist',
      command: { kind: 'app.put', stack: 'x', app: 'y' },
      code: 'not-found',
      pointers: ['/stack'],
    },
    {
      name: 'a memory reservation above the limit',
      command: withSpec({ memoryBytes: 64 * MiB, memoryReservationBytes: 65 * MiB }),
      code: 'invalid-request',
      pointers: ['/spec/memoryReservationBytes'],
    },
    {
      name: 'a default reservation above the default limit',
      command: { kind: 'stack.put', stack: 'x', defaultMemoryBytes: 8 * MiB, defaultMemoryReservationBytes: 9 * MiB },
      code: 'invalid-request',
      pointers: ['/defaultMemoryReservationBytes'],
    },
    {
      name: 'a container port twice',
      command: withSpec({ ports: [{ container: 80 }, { container: 80, protocol: 'tcp' }] }),
      code: 'invalid-request',
      pointers: ['/spec/ports/1/container'],
    },
    {
      name: 'a host port twice',
      command: withSpec({
        ports: [
          { container: 80, host: 8080 },
          { container: 81, host: 8080 },
        ],
      }),
      code: 'invalid-request',
      pointers: ['/spec/ports/1/host'],
    },
    {
      name: 'a volume target twice, written differently',
      command: withSpec({
        volumes: [
          { name: 'a', target: '/data' },
          { name: 'b', target: '//data/./' },
        ],
      }),
      code: 'invalid-request',
      pointers: ['/spec/volumes/1/target'],
    },
    {
      name: 'a volume target with "..", and one at the root',
      command: withSpec({
        volumes: [
          { name: 'a', target: '/a/../b' },
          { name: 'b', target: '/' },
        ],
      }),
      code: 'invalid-request',
      pointers: ['/spec/volumes/0/target', '/spec/volumes/1/target'],
    },
    {
      name: 'a fixed host port for two replicas on a host',
      command: withSpec({ ports: [{ container: 80, host: 8080 }], maxPerHost: 2 }),
      code: 'invalid-request',
      pointers: ['/spec/maxPerHost'],
    },
    {
      name: 'an invalid image reference',
      command: withSpec({ image: 'team//web' }),
      code: 'invalid-request',
      pointers: ['/spec/image'],
    },
    {
      name: 'a label that is reserved for Shoal',
      command: withSpec({ labels: { 'shoal.app': 'x' } }),
      code: 'invalid-request',
      pointers: ['/spec/labels/shoal.app'],
    },
    {
      name: 'a version that is too large for a record',
      command: withSpec({
        env: Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`E${i}`, 'é'.repeat(10_000)])),
      }),
      code: 'too-large',
    },
    {
      name: 'a version and a spec',
      command: { ...deployed, version: 1 },
      code: 'invalid-request',
      pointers: ['/version'],
    },
    {
      name: 'a version that does not exist',
      command: { kind: 'app.deploy', stack: 'web', app: 'shop', cluster: 'default', replicas: 1, version: 9 },
      code: 'not-found',
      pointers: ['/version'],
    },
    {
      name: 'an app that does not exist, without a spec',
      command: { kind: 'app.deploy', stack: 'web', app: 'y', cluster: 'default', replicas: 1 },
      code: 'not-found',
      pointers: ['/app'],
    },
    {
      name: 'a cluster that does not exist',
      command: { ...deployed, cluster: 'gpu' },
      code: 'not-found',
      pointers: ['/cluster'],
    },
    {
      name: 'scaling in a cluster where the app is not deployed',
      command: { kind: 'app.scale', stack: 'web', app: 'shop', cluster: 'edge', replicas: 1 },
      code: 'not-found',
      pointers: ['/cluster'],
    },
    {
      name: 'the reserved cluster',
      command: { kind: 'cluster.put', cluster: 'default', selector: [] },
      code: 'conflict',
    },
    {
      name: 'a cluster in use',
      command: { kind: 'cluster.delete', cluster: 'used' },
      code: 'conflict',
      detail: 'web/shop',
    },
    {
      name: 'a host that never joined',
      command: { kind: 'host.set', hostId: `${hostA}x` as typeof hostA, cordoned: true },
      code: 'not-found',
    },
    {
      name: 'a host that was evicted already',
      command: { kind: 'member.evict', hostId: hostC, reason: '' },
      code: 'conflict',
    },
    {
      name: 'a token that does not exist',
      command: { kind: 'token.revoke', tokenId: `tk_${'0'.repeat(26)}` },
      code: 'not-found',
    },
  ];
  it.each(rows)('$name', ({ command, code, detail, pointers }) => {
    const world = newWorld();
    world.do({ kind: 'cluster.put', cluster: 'used', selector: [{ label: 'disk', op: '==', values: ['ssd'] }] });
    world.do({ kind: 'cluster.put', cluster: 'edge', selector: [] });
    world.do({ ...deployed, cluster: 'used', spec: { ...spec, memoryBytes: 8 * MiB } });
    world.do({ kind: 'member.evict', hostId: hostC, reason: 'gone' });
    const verdict = world.ask(command);
    expect(verdict).toMatchObject({ ok: false, code });
    if (verdict.ok) return;
    expect(verdict.detail).toContain(detail ?? '');
    expect(verdict.fieldErrors.map(({ pointer }) => pointer)).toEqual(pointers ?? expect.anything());
  });
});

describe('stacks, apps and clusters', () => {
  it('a put creates the record, and a later put changes only the given fields', () => {
    const world = newWorld();
    world.do({ kind: 'stack.put', stack: 'web', description: 'shops' });
    expect(world.get('stacks/web')).toMatchObject({ description: 'shops', defaultMemoryBytes: 64 * 1024 * 1024 });
    world.do({ kind: 'stack.put', stack: 'web', defaultMemoryBytes: null });
    expect(world.get('stacks/web')).not.toHaveProperty('defaultMemoryBytes');
    world.do({ kind: 'app.put', stack: 'web', app: 'shop', onHostLoss: { replace: 'never', afterMs: 0 } });
    const { uid } = world.get<App>('apps/web/shop') ?? {};
    world.do({ kind: 'app.put', stack: 'web', app: 'shop', description: 'sells' });
    expect(world.get('apps/web/shop')).toMatchObject({ uid, description: 'sells', onHostLoss: { replace: 'never' } });
  });

  it('an app that is recreated after its deletion gets a new uid', () => {
    const world = newWorld();
    const first = world.do({ kind: 'app.put', stack: 'web', app: 'shop' }).body as App;
    world.apply([{ key: 'apps/web/shop', value: undefined }]);
    const second = world.do({ kind: 'app.put', stack: 'web', app: 'shop' }).body as App;
    expect(second.uid).toMatch(/^app_/);
    expect(second.uid).not.toBe(first.uid);
  });

  it('an unused cluster can be deleted', () => {
    const world = newWorld();
    world.do({ kind: 'cluster.put', cluster: 'edge', selector: [] });
    world.do({ kind: 'cluster.delete', cluster: 'edge' });
    expect([...world.records.keys()].filter((key) => !key.startsWith('members/'))).toEqual(['stacks/web']);
  });
});

describe('versions', () => {
  const create = (change: Partial<VersionSpec> = {}) =>
    ({ kind: 'version.create', stack: 'web', app: 'shop', spec: { ...spec, ...change } }) as const;

  it('are numbered, and an identical spec reuses the existing version', () => {
    const world = newWorld();
    world.do({ kind: 'app.put', stack: 'web', app: 'shop' });
    const env = { A: '1', B: '2' };
    expect(world.do(create({ env })).body).toMatchObject({ number: 1, memoryBytes: 64 * 1024 * 1024 });
    const again = world.do(create({ env: { B: '2', A: '1' } }));
    expect(again).toMatchObject({ writes: [], body: { number: 1 } });
    expect(world.do(create({ env: { ...env, A: '2' } })).body).toMatchObject({ number: 2 });
    expect(world.get('apps/web/shop')).toMatchObject({ latestVersion: 2 });
  });

  it('differ when the image resolves to another digest; without a digest, only the spec is hashed', () => {
    const world = newWorld();
    world.do({ kind: 'app.put', stack: 'web', app: 'shop' });
    const plain = '{"image":"nginx:1","memoryBytes":67108864}';
    const specHash = createHash('sha256').update(plain).digest('hex').slice(0, 16);
    expect(world.do(create()).body).toMatchObject({ number: 1, specHash });
    const pinned = { ...create(), resolvedImage: `team/app@${digestOf(1)}` };
    expect(world.do(pinned).body).toMatchObject({ number: 2, resolvedImage: `team/app@${digestOf(1)}`, spec });
    expect(world.do(pinned)).toMatchObject({ writes: [], body: { number: 2 } });
    const latest = world.do({ ...deployed, resolvedImage: `team/app@${digestOf(2)}` });
    expect(latest.operation).toMatchObject({ version: 3 });
    const third = world.get<Version>('versions/web/shop/000003');
    expect(third).toMatchObject({ resolvedImage: `team/app@${digestOf(2)}` });
    if (third !== undefined)
      expect(resolvedSpec(third)).toEqual({ ...spec, memoryBytes: 67108864, resolvedImage: `team/app@${digestOf(2)}` });
  });

  it('differ when the stack default that they inherit differs', () => {
    const world = newWorld();
    world.do({ kind: 'app.put', stack: 'web', app: 'shop' });
    world.do(create());
    world.do({ kind: 'stack.put', stack: 'web', defaultMemoryBytes: 32 * 1024 * 1024 });
    expect(world.do(create()).body).toMatchObject({ number: 2, memoryBytes: 32 * 1024 * 1024 });
  });

  it('that were deleted after a failed deploy are skipped, and their number is not reused', () => {
    const world = newWorld();
    world.do({ kind: 'app.put', stack: 'web', app: 'shop' });
    world.do(create());
    world.do(create({ image: 'nginx:2' }));
    world.apply([{ key: 'versions/web/shop/000002', value: undefined }]);
    const { operation } = world.do({ kind: 'app.deploy', stack: 'web', app: 'shop', cluster: 'default', replicas: 1 });
    expect(operation).toMatchObject({ version: 1 });
    expect(world.do(create({ image: 'nginx:3' })).body).toMatchObject({ number: 3 });
  });
});

describe('hosts, members and tokens', () => {
  it('merges labels, removes those set to null, and keeps the others', () => {
    const world = newWorld();
    world.do({ kind: 'host.set', hostId: hostB, labels: { disk: 'ssd', rack: '1' }, cordoned: true });
    world.do({ kind: 'host.set', hostId: hostB, labels: { rack: null, room: 'x' } });
    expect(world.get(`hosts/${hostB}`)).toEqual({ hostId: hostB, labels: { disk: 'ssd', room: 'x' }, cordoned: true });
  });

  it('refuses to set a label that the host reports itself', () => {
    const world = newWorld();
    const fieldErrors = [{ pointer: '/labels/cores', detail: msg('hosts.field-read-only-label') }];
    const refused = world.ask({ kind: 'host.set', hostId: hostB, labels: { disk: 'ssd', cores: '99' } });
    expect(refused).toMatchObject({ ok: false, code: 'invalid-request', fieldErrors });
    expect(world.ask({ kind: 'host.set', hostId: hostB, labels: { cores: null, zone: 'b' } }).ok).toBe(true);
  });

  it('never evicts the last member', () => {
    const world = newWorld();
    world.do({ kind: 'member.evict', hostId: hostB, reason: 'old' });
    world.do({ kind: 'member.evict', hostId: hostC, reason: 'old' });
    expect(world.get(`evictions/${hostC}`)).toMatchObject({ by: 'tk_admin', reason: 'old' });
    expect(world.ask({ kind: 'member.evict', hostId: hostA, reason: 'old' })).toMatchObject({
      ok: false,
      code: 'conflict',
    });
  });

  it('returns a token without the hash of its secret, and revokes it idempotently', () => {
    const world = newWorld();
    const { body } = world.do({ kind: 'token.create', expiresInMs: 60_000, maxUses: 2 });
    expect(body).toMatchObject({ maxUses: 2, usedBy: [], revoked: false });
    expect(body).not.toHaveProperty('secretHash');
    const tokenId = (body as { id: string }).id;
    expect(world.do({ kind: 'token.revoke', tokenId }).body).not.toHaveProperty('secretHash');
    expect(world.get(`tokens/${tokenId}`)).toMatchObject({ revoked: true, secretHash: 'f'.repeat(64) });
    expect(world.do({ kind: 'token.revoke', tokenId }).writes).toEqual([]);
  });

  it('deletes long-expired tokens when it creates a new one', () => {
    const world = newWorld();
    const old = {
      id: 'tk_old',
      secretHash: '',
      createdAt: '',
      expiresAt: '2029-01-01T00:00:00.000Z',
      maxUses: 1,
      usedBy: [],
      revoked: false,
    };
    world.apply([{ key: 'tokens/tk_old', value: old }]);
    world.do({ kind: 'token.create', expiresInMs: 60_000, maxUses: 1 });
    expect(world.get('tokens/tk_old')).toBeUndefined();
  });
});

it('token.create asserts that its caller generated a secret', () => {
  const world = new World();
  const context = world.context();
  const { tokenSecretHash: _none, ...without } = context;
  world.context = () => without;
  expect(() => world.ask({ kind: 'token.create', expiresInMs: 1_000, maxUses: 1 })).toThrow(/tokenSecretHash/);
});
