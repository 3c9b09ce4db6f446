import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { CommandTable } from '../../../../agent/foundation/catalog/core/command.ts';
import { operationRecords } from '../../../../agent/foundation/catalog/records.ts';
import type { NewEvent } from '../../../../agent/foundation/events/event-recorder.ts';
import type { PlacedContainer } from '../../../../agent/foundation/hosts/core/placed-container.ts';
import { OperationWriter } from '../../../../agent/workloads/apps/controller/operation-writer.ts';
import { appRecords, fileRecords, versionRecords } from '../../../../agent/workloads/apps/records.ts';
import { problemOf } from '../../../../protocol/foundation/problem.ts';
import type { ContainerId, OperationId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { AppOperationRecord, Decision } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { CatalogMember, hostIdOf } from '../../../framework/catalog-member.ts';

const opId = (digit: number) => `op_0000000000000000000000000${digit}` as OperationId;
const ctId = (index: number) => `ct_${String(index).padStart(26, '0')}` as ContainerId;
const at = '2030-01-01T00:00:00Z';

const app: App = {
  stack: 'team',
  name: 'web',
  uid: 'ap_1',
  state: 'active',
  latestVersion: 2,
  deployments: [{ cluster: 'default', version: 2, replicas: 3, operationId: opId(2) }],
  createdAt: at,
  updatedAt: at,
};
const version = (number: number): Version => ({
  stack: 'team',
  app: 'web',
  appUid: 'ap_1',
  number,
  spec: { image: 'test:1' },
  memoryBytes: 1,
  specHash: 'x',
  createdAt: at,
  createdBy: 'admin',
});
const operation: AppOperationRecord = {
  id: opId(2),
  kind: 'deploy',
  state: 'running',
  stack: 'team',
  app: 'web',
  appUid: 'ap_1',
  cluster: 'default',
  version: 2,
  replicas: 3,
  previous: { version: 1, replicas: 2 },
  created: { app: false, version: true },
  createdAt: at,
  actor: 'admin',
  acceptedBy: hostIdOf('self'),
  decisions: [],
  failures: [],
};
const problem = problemOf('unplaceable', verbatim('no capacity'), operation.id);

function fileOf(content: string) {
  const sha256 = createHash('sha256').update(content).digest('hex');
  const sizeBytes = content.length;
  const contentBase64 = Buffer.from(content).toString('base64');
  return {
    key: fileRecords.key('team', 'web', sha256),
    file: { path: `/${content}`, sha256, sizeBytes, mode: '0444' },
    record: { stack: 'team', app: 'web', sizeBytes, contentBase64 },
  };
}

async function world(change: { app?: Partial<App>; operation?: Partial<AppOperationRecord> } = {}) {
  const member = new CatalogMember();
  const events: NewEvent[] = [];
  const writer = new OperationWriter({
    commandTable: new CommandTable([], []),
    catalog: member.catalog,
    clock: member.clock,
    events: { writeOf: () => expect.unreachable(), record: (happening) => events.push(happening) },
    steward: {
      refusalOf: () => undefined,
      change: async (_, draw) => {
        for (const { key, value } of draw()) await member.put(key, value);
      },
    },
  });
  const stored = { app: { ...app, ...change.app }, operation: { ...operation, ...change.operation } };
  await member.put(appRecords.key('team', 'web'), stored.app);
  await member.put(operationRecords.key(operation.id), stored.operation);
  for (const number of [1, 2]) await member.put(versionRecords.key('team', 'web', number), version(number));
  const read = {
    app: () => member.catalog.get<App>(appRecords.key('team', 'web'))?.value,
    operation: (id = operation.id) =>
      member.catalog.get(operationRecords.key(id))?.value as AppOperationRecord | undefined,
    versions: () => member.catalog.list(versionRecords.prefix('team', 'web')).map(({ value }) => value.number),
  };
  return { member, writer, events, read, ...stored };
}

describe('an operation that fails', () => {
  it('restores the previous deployment and deletes the version that it created', async () => {
    const { writer, read, events, ...w } = await world();
    await writer.fail(w.app, w.operation, problem);
    expect(read.app()?.deployments).toMatchObject([{ version: 1, replicas: 2 }]);
    expect(read.versions()).toEqual([1]);
    expect(read.operation()).toMatchObject({ state: 'failed', problem: { code: 'unplaceable' } });
    expect(events.map(({ kind }) => kind)).toEqual(['operation.failed']);
  });

  it('deletes the app that it created', async () => {
    const created = { app: true, version: true };
    const { previous: _, ...first } = operation;
    const { member, writer, read, app: made } = await world();
    await member.put(operationRecords.key(operation.id), { ...first, created });
    await writer.fail(made, { ...first, created }, problem);
    expect(read.app()).toBeUndefined();
    expect(read.versions()).toEqual([]);
  });

  it('deletes the file contents that only its version uses', async () => {
    const { member, writer, read: _, ...w } = await world();
    const [both, second] = ['both', 'second'].map(fileOf);
    if (both === undefined || second === undefined) throw new Error('no files');
    for (const { key, record } of [both, second]) await member.put(key, record);
    await member.put(versionRecords.key('team', 'web', 1), {
      ...version(1),
      spec: { image: 'test:1', files: [both.file] },
    });
    const spec = { image: 'test:1', files: [both.file, second.file] };
    await member.put(versionRecords.key('team', 'web', 2), { ...version(2), spec });
    const held = () => member.catalog.list(fileRecords.prefix('team', 'web')).map(({ key }) => key);
    expect(held()).toHaveLength(2);
    await writer.fail(w.app, w.operation, problem);
    expect(held()).toEqual([both.key]);
    await member.put(appRecords.key('team', 'web'), { ...app, state: 'deleting', deletedBy: operation.id });
    await writer.finishDeletion(app);
    expect(held()).toEqual([]);
  });

  it('keeps a version that is used in another cluster', async () => {
    const elsewhere = { cluster: 'eu', version: 2, replicas: 1, operationId: opId(3) };
    const { writer, read, ...w } = await world({ app: { deployments: [...app.deployments, elsewhere] } });
    await writer.fail(w.app, w.operation, problem);
    expect(read.versions()).toEqual([1, 2]);
  });

  it('changes nothing if it has been superseded', async () => {
    const { writer, read, events, ...w } = await world({ operation: { state: 'failed' } });
    await writer.fail(w.app, { ...w.operation, state: 'running' }, problem);
    expect(read.app()).toEqual(app);
    expect(events).toEqual([]);
  });

  it('still ends if its app was deleted or recreated, and does not change the new app', async () => {
    for (const uid of ['ap_2', undefined]) {
      const { member, writer, read, ...w } = await world();
      const recreated = uid === undefined ? undefined : { ...app, uid, deployments: [] };
      await member.put(appRecords.key('team', 'web'), recreated);
      await writer.fail(w.app, w.operation, problem);
      expect(read.operation()?.state).toBe('failed');
      expect(read.app()).toEqual(recreated);
    }
  });
});

describe('an operation that succeeds', () => {
  it('deletes the deployment if it is an undeploy', async () => {
    const { writer, read, ...w } = await world({ operation: { kind: 'undeploy' } });
    await writer.succeed(w.app, w.operation);
    expect(read.app()?.deployments).toEqual([]);
    expect(read.operation()?.state).toBe('succeeded');
  });
});

describe('the deletion of an app', () => {
  const deleting: Partial<App> = { state: 'deleting', deletedBy: opId(2), deployments: [] };

  it('deletes its records and ends the operation', async () => {
    const { writer, read, events, ...w } = await world({ app: deleting, operation: { kind: 'delete-app' } });
    await writer.finishDeletion(w.app);
    expect([read.app(), read.versions(), read.operation()?.state]).toEqual([undefined, [], 'succeeded']);
    expect(events).toMatchObject([{ kind: 'app.deleted' }]);
  });

  it('is skipped if the app is active again or was recreated', async () => {
    for (const now of [{ state: 'active' as const }, { ...deleting, uid: 'ap_2' }]) {
      const { member, writer, read, events, ...w } = await world({ app: deleting });
      const { deletedBy: _, ...rest } = w.app;
      await member.put(appRecords.key('team', 'web'), { ...rest, ...now });
      await writer.finishDeletion(w.app);
      expect(read.app()).toBeDefined();
      expect(events).toEqual([]);
    }
  });
});

describe('the record of an operation', () => {
  const host = hostIdOf('h1');
  const offer = (index: number) => ({
    hostId: hostIdOf(`h${index}`),
    hostName: `host-number-${index}`,
    zone: 'zone',
    slots: 9,
    appReplicas: 1,
    memoryFreeBytes: 1e9,
    memoryAllocatableBytes: 1e9,
    imagePresent: true,
    containers: 10,
    recentFailures: 0,
    awarded: index % 7 === 0 ? 1 : 0,
  });
  const refusal = (index: number) => ({
    hostId: hostIdOf(`h${index}`),
    hostName: `host-number-${index}`,
    rule: 'insufficient-memory' as const,
    detail: 'x'.repeat(400),
    numbers: { neededBytes: 1e9, allocatableBytes: 1e9, promisedBytes: 1e9, heldBytes: 0 },
    transient: false,
  });
  const decision = (round: number): Decision => ({
    at,
    auctioneer: host,
    wanted: 1_000,
    offers: Array.from({ length: 300 }, (_, index) => offer(index)),
    refusals: Array.from({ length: 64 }, (_, index) => refusal(index)),
    placed: [{ replica: round, containerId: ctId(round), hostId: host }],
  });
  const failed = (index: number) =>
    ({
      id: ctId(index),
      replica: index,
      hostId: host,
      operationId: operation.id,
      reason: { code: 'container-exited', detail: 'ö'.repeat(4_000) },
    }) as unknown as PlacedContainer;

  it('stays within the size limit and keeps the newest entries', async () => {
    const { writer, read } = await world();
    for (let round = 0; round < 24; round++) await writer.addDecisions(operation, [decision(round)]);
    await writer.addFailures(
      operation,
      Array.from({ length: 40 }, (_, index) => failed(index)),
    );
    await writer.fail(app, operation, problem);
    const record = read.operation();
    expect(Buffer.byteLength(JSON.stringify(record))).toBeLessThan(limits.recordBytes);
    expect(record?.decisions.at(-1)?.placed).toMatchObject([{ replica: 23 }]);
    expect(record?.decisions.at(-1)?.offers.filter(({ awarded }) => awarded > 0)).toHaveLength(43);
    expect(record?.failures.at(-1)).toMatchObject({ replica: 39 });
  });

  it('lists each failure once, and ignores those of other operations', async () => {
    const { writer, read } = await world();
    await writer.addFailures(operation, [failed(1)]);
    const all = await writer.addFailures(operation, [failed(1), { ...failed(2), operationId: opId(1) }]);
    expect(all).toHaveLength(1);
    expect(read.operation()?.failures).toHaveLength(1);
  });

  it('is not rewritten by auctions that take turns to find no host, which would wake its controller without end', async () => {
    const { member, writer, read } = await world();
    const now = new Date(member.clock.nowMs()).toISOString();
    for (const wanted of [1, 2, 1, 2])
      await writer.addDecisions(operation, [{ ...decision(0), at: now, wanted, offers: [], refusals: [], placed: [] }]);
    expect(read.operation()?.decisions.map(({ wanted }) => wanted)).toEqual([1, 2]);
  });

  it('is not rewritten if nothing changed', async () => {
    const { member, writer } = await world();
    const before = member.committed.length;
    await writer.addDecisions(operation, []);
    expect(member.committed).toHaveLength(before);
  });
});

describe('after a conflict', () => {
  it('the operations of the losing side fail, and those of the winning side continue', async () => {
    const { member, writer, read } = await world();
    await member.put(operationRecords.key(opId(3)), { ...operation, id: opId(3) });
    await member.clock.advance(10);
    const other = { ...app, deployments: [{ cluster: 'default', version: 1, replicas: 9, operationId: opId(3) }] };
    await member.receive(appRecords.key('team', 'web'), other);
    expect(read.app()?.deployments[0]?.replicas).toBe(9);
    await writer.endConflictLosers('team', 'web');
    expect(read.operation(opId(2))).toMatchObject({ state: 'superseded', problem: { code: 'superseded' } });
    expect(read.operation(opId(3))?.state).toBe('running');
  });
});
