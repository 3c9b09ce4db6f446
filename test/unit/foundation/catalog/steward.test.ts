import { describe, expect, it } from 'vitest';
import { commandTable } from '../../../../agent/daemon/modules.ts';
import { operationRecords, retrySlotRecords } from '../../../../agent/foundation/catalog/records.ts';
import type { CommitOptions } from '../../../../agent/foundation/catalog/replicator.ts';
import type { CommandRequest } from '../../../../agent/foundation/catalog/request.ts';
import { Steward } from '../../../../agent/foundation/catalog/steward.ts';
import { memberRecords } from '../../../../agent/foundation/hosts/records.ts';
import { tagRecords } from '../../../../agent/images/registry/records.ts';
import { appRecords, stackRecords } from '../../../../agent/workloads/apps/records.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { CatalogMember, hostIdOf } from '../../../framework/catalog-member.ts';

const MiB = 1024 ** 2;
const here = { isForwarded: false };
const there = { isForwarded: true };
const putStack: Command = { kind: 'stack.put', stack: 'team' };
const deploy: Command = {
  kind: 'app.deploy',
  stack: 'team',
  app: 'web',
  cluster: 'default',
  replicas: 2,
  spec: { image: 'test:1', memoryBytes: 64 * MiB },
};

/** Creates a steward that commits directly to its own catalog and records the replication options. */
function world() {
  const member = new CatalogMember();
  const commits: { keys: string[]; options: CommitOptions }[] = [];
  const state = { isReady: true, waitFor: Promise.resolve() };
  const steward = new Steward({
    commandTable,
    catalog: member.catalog,
    clock: member.clock,
    isReady: () => state.isReady,
    replicator: {
      commitLocally: (records) => member.catalog.commit(records),
      commit: async (records, options = {}) => {
        await state.waitFor;
        commits.push({ keys: records.map(({ key }) => key), options });
        await member.catalog.commit(records);
      },
    },
  });
  let count = 0;
  const request = (command: Command, change: Partial<CommandRequest> = {}): CommandRequest => ({
    command,
    actor: { id: 'admin', role: 'admin' },
    idempotencyKey: `key-${++count}`,
    requestHash: JSON.stringify(command).length.toString(),
    acceptedBy: hostIdOf('acceptor'),
    known: [],
    ...change,
  });
  const run = (command: Command, change: Partial<CommandRequest> = {}, options = here) =>
    steward.execute(request(command, change), options);
  return { member, steward, commits, state, run };
}

describe('Steward', () => {
  it('stores the other rows of a batch, nothing of a bad one, and then reports it', async () => {
    const { member, steward } = world();
    const write = (name: string, createdAt: unknown = '2030-01-01T00:00:00Z') => ({
      key: stackRecords.key(name),
      value: { id: name, name, createdAt },
    });
    const rows = [write('first'), [write('half'), write('bad', 8e15)], [write('first'), write('last')]];
    await expect(steward.changeRows('shared', () => rows)).rejects.toMatchObject({ code: 'invalid-request', count: 1 });
    expect(member.committed.map(({ key }) => key)).toEqual(['stacks/first', 'stacks/last']);
  });

  it('decides, stores and returns the revision that it wrote', async () => {
    const { run, member } = world();
    const { result, records } = await run(putStack);
    expect(result).toMatchObject({ replayed: false, body: { name: 'team' } });
    expect(result.revision).toBe(member.catalog.get(stackRecords.key('team'))?.revision);
    expect(records.map(({ key }) => key)).toContain(stackRecords.key('team'));
  });

  it('distinguishes creation from update, even if the sender has not seen the record', async () => {
    const { run } = world();
    const putCluster: Command = { kind: 'cluster.put', cluster: 'edge', selector: [] };
    expect((await run(putCluster)).result.isNew).toBe(true);
    expect((await run({ ...putCluster, description: 'us' }, { known: [] })).result.isNew).toBe(false);
    await run({ kind: 'cluster.delete', cluster: 'edge' });
    expect((await run(putCluster)).result.isNew).toBe(true);
  });

  it('changes nothing when it refuses', async () => {
    const { run, commits } = world();
    await expect(run({ kind: 'stack.delete', stack: 'none' })).rejects.toMatchObject({ code: 'not-found' });
    expect(commits).toEqual([]);
  });

  it('decides nothing before it has caught up', async () => {
    const { run, state } = world();
    state.isReady = false;
    await expect(run(putStack)).rejects.toMatchObject({ code: 'not-ready' });
  });

  it('uses the records that the forwarding member sent', async () => {
    const { run } = world();
    const asking = new CatalogMember('asking');
    await asking.put(stackRecords.key('team'), { id: 'team', name: 'team', createdAt: 'now' });
    const known = [asking.catalog.record(stackRecords.key('team'))].flatMap((record) => record ?? []);
    await expect(run(deploy)).rejects.toMatchObject({ code: 'not-found' });
    await expect(run(deploy, { known })).resolves.toMatchObject({ result: { body: { kind: 'deploy' } } });
  });

  it('decides commands with the same steward key one at a time', async () => {
    const { run, member } = world();
    await run(putStack);
    await run(deploy);
    const sizes = [3, 4, 5, 6];
    const scale = (replicas: number) =>
      run({ kind: 'app.scale', stack: 'team', app: 'web', cluster: 'default', replicas });
    await Promise.all(sizes.map(scale));
    const app = member.catalog.get<{ deployments: { replicas: number }[] }>(appRecords.key('team', 'web'))?.value;
    expect(app?.deployments).toMatchObject([{ replicas: 6 }]);
    const running = member.catalog.list(operationRecords.prefix()).filter(({ value }) => value.state === 'running');
    expect(running).toHaveLength(1);
  });

  describe('with If-Match', () => {
    it('accepts a change if the record is unchanged', async () => {
      const { run } = world();
      const { result } = await run(putStack);
      const change = { ifMatch: result.revision ?? '' };
      await expect(run({ ...putStack, description: 'us' }, change)).resolves.toBeDefined();
    });

    it('refuses a change if the record has changed since', async () => {
      const { run } = world();
      const { result } = await run(putStack);
      await run({ ...putStack, description: 'us' });
      const late = run({ ...putStack, description: 'them' }, { ifMatch: result.revision ?? '' });
      await expect(late).rejects.toMatchObject({ code: 'precondition-failed' });
    });
  });

  describe('retried with the same Idempotency-Key', () => {
    const again = { idempotencyKey: 'same' };
    const slot = 'a'.repeat(32);

    it('returns the first response and executes nothing twice', async () => {
      const { run } = world();
      await run(putStack);
      const first = await run(deploy, again);
      const second = await run(deploy, again);
      expect(second.result).toEqual({ ...first.result, replayed: true });
    });

    it('returns and replicates the records again, because the first attempt may have failed midway', async () => {
      const { run, commits } = world();
      await run(putStack);
      const first = await run(deploy, again);
      commits.length = 0;
      const second = await run(deploy, again);
      expect(second.records.map(({ key }) => key).sort()).toEqual(first.records.map(({ key }) => key).sort());
      expect(commits).toMatchObject([{ options: { copiesElsewhere: 0 } }]);
    });

    it('refuses the key for another request', async () => {
      const { run } = world();
      await run(putStack, again);
      const other = run({ ...putStack, description: 'other' }, again);
      await expect(other).rejects.toMatchObject({ code: 'idempotency-mismatch' });
    });

    it('also replays retries of a request without a key, in a separate key space', async () => {
      const { run, member } = world();
      const retried = { ...again, slot };
      await run(putStack, retried);
      expect((await run(putStack, retried)).result.replayed).toBe(true);
      expect((await run(putStack, again)).result.replayed).toBe(false);
      expect(member.catalog.list(retrySlotRecords.prefix())).toHaveLength(1);
    });

    it("does not revert a tag when a push is retried after another user's push", async () => {
      const { run, member } = world();
      const push = (hex: string): Command => {
        const digest = `sha256:${hex.repeat(64)}` as Digest;
        const config = { digest, sizeBytes: 2, mediaType: 'application/vnd.oci.image.config.v1+json' };
        const manifest = { digest, sizeBytes: 9, mediaType: 'application/json', config, layers: [], manifests: [] };
        return { kind: 'image.push', repository: 'team/app', tag: '1', manifest };
      };
      const retried = { ...again, slot };
      await run(push('a'), retried);
      await run(push('b'));
      const tag = () => member.catalog.get(tagRecords.key('team/app', '1'))?.value;
      const newest = tag();
      expect((await run(push('a'), retried)).result.replayed).toBe(true);
      expect(tag()).toEqual(newest);
    });

    it('keeps the same key of two users separate', async () => {
      const { run } = world();
      await run(putStack, again);
      const other = await run(putStack, { ...again, actor: { id: 'other', role: 'admin' } });
      expect(other.result.replayed).toBe(false);
    });
  });

  it('replicates a running operation that the response mentions but the command did not write', async () => {
    const { run } = world();
    await run(putStack);
    const first = await run(deploy);
    const joined = await run(deploy, {}, there);
    expect(joined.result.operationId).toBe(first.result.operationId);
    const safe = joined.records.map(({ key }) => key.split('/')[0]);
    expect(safe).toEqual(expect.arrayContaining(['apps', 'operations', 'versions']));
  });

  it("counts the forwarding member's copy, unless that member is being evicted", async () => {
    const { run, commits, member } = world();
    await run(putStack, {}, there);
    expect(commits.at(-1)?.options).toMatchObject({ copiesElsewhere: 1, except: undefined });
    for (const name of ['acceptor', 'other']) {
      const record = { hostId: hostIdOf(name), name, addresses: [], joinedAt: 'now', joinedWith: 'init' };
      await member.put(memberRecords.key(record.hostId), record);
    }
    const evicted = hostIdOf('acceptor');
    await run({ kind: 'member.evict', hostId: evicted, reason: 'gone' }, {}, there);
    expect(commits.at(-1)?.options).toEqual({ copiesElsewhere: 0, except: evicted });
  });

  it('runs controller writes in the same queue as commands', async () => {
    const { run, steward, member, state } = world();
    await run(putStack);
    const { promise, resolve } = Promise.withResolvers<void>();
    state.waitFor = promise;
    const command = run(deploy);
    const seen: boolean[] = [];
    const change = steward.change(appRecords.key('team', 'web'), () => {
      seen.push(member.catalog.get(appRecords.key('team', 'web')) !== undefined);
      return [];
    });
    resolve();
    await Promise.all([command, change]);
    expect(seen).toEqual([true]);
  });
});
