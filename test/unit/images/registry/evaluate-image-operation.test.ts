import { describe, expect, it } from 'vitest';
import {
  evaluateImageOperation,
  type TaskHost,
} from '../../../../agent/images/registry/core/evaluate-image-operation.ts';
import { composeImageOperation } from '../../../../agent/images/registry/core/image-operation-view.ts';
import type { HostId, OperationId } from '../../../../protocol/ids.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { HostTask, Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import type { ImageOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { hostA, hostB, hostC, validateRecord } from '../../../framework/model-world.ts';
import { digestOf } from './fixtures.ts';

const id = `op_${'0'.repeat(26)}` as OperationId;
const startMs = Date.parse('2030-01-01T00:00:00Z');
const record = (change: Partial<ImageOperationRecord> = {}): ImageOperationRecord => ({
  id,
  kind: 'preheat',
  state: 'running',
  image: { reference: 'team/app:1', repository: 'team/app', digest: digestOf(1) },
  hosts: [hostA, hostB],
  results: [],
  createdAt: new Date(startMs).toISOString(),
  actor: 'tk_admin',
  acceptedBy: hostA,
  ...change,
});
const task = (state: HostTask['state'], change: Partial<HostTask> = {}): HostTask => ({
  operationId: id,
  state,
  bytes: 50,
  totalBytes: 100,
  peers: 2,
  detail: '',
  ...change,
});

type Seen = { status?: Liveness; lostMs?: number; task?: HostTask };
/** Returns the view of two hosts this many seconds after the operation started. */
function at(seconds: number, a: Seen | 'gone', b: Seen | 'gone') {
  const nowMs = startMs + seconds * 1_000;
  const host = (name: string, seen: Seen | 'gone'): TaskHost | undefined => {
    if (seen === 'gone') return undefined;
    const { status = 'alive', lostMs = 0, task: own } = seen;
    return { name, status, sinceMs: nowMs - lostMs, record: { tasks: own === undefined ? [] : [own] } };
  };
  const hosts = new Map<HostId, TaskHost | undefined>([
    [hostA, host('h1', a)],
    [hostB, host('h2', b)],
  ]);
  return { nowMs, hostOf: (hostId: HostId) => hosts.get(hostId) };
}

describe('an image operation keeps running', () => {
  const rows: [string, ReturnType<typeof at>, number][] = [
    ['while a host has not started', at(10, {}, { task: task('done') }), 3_590_000],
    ['while a task is running', at(0, { task: task('running') }, {}), 3_600_000],
    ['while a host has been down for less than a minute', at(100, { status: 'dead', lostMs: 59_000 }, {}), 1_000],
  ];
  it.each(rows)('%s', (_name, observation, againInMs) => {
    expect(evaluateImageOperation(record(), observation)).toEqual({ state: 'running', againInMs });
  });
});

describe('an image operation', () => {
  const done = { task: task('done', { bytes: 100 }) };
  const rows: {
    name: string;
    observation: ReturnType<typeof at>;
    change?: Partial<ImageOperationRecord>;
    state: string;
    code?: string;
    contains?: string;
  }[] = [
    { name: 'succeeds when every host is done', observation: at(5, done, done), state: 'succeeded' },
    {
      name: 'succeeds when a host is lost after it was done',
      observation: at(5, done, { ...done, status: 'dead', lostMs: 1e6 }),
      state: 'succeeded',
    },
    {
      name: 'fails when a task failed',
      observation: at(5, done, { task: task('failed', { detail: 'disk full' }) }),
      state: 'failed',
      code: 'image-not-found',
      contains: 'h2: disk full',
    },
    {
      name: 'fails when a host has been dead for a minute',
      observation: at(99, done, { status: 'dead', lostMs: 60_000 }),
      state: 'failed',
      code: 'host-unreachable',
      contains: 'h2: is dead',
    },
    {
      name: 'fails when a host has shut down',
      observation: at(99, done, { status: 'left', lostMs: 60_000 }),
      state: 'failed',
      code: 'host-unreachable',
      contains: 'has shut down',
    },
    {
      name: 'fails when a host was evicted',
      observation: at(1, done, 'gone'),
      state: 'failed',
      code: 'host-unreachable',
      contains: hostB,
    },
    {
      name: 'fails after an hour',
      observation: at(3_600, done, { task: task('running') }),
      state: 'failed',
      code: 'timeout',
      contains: '60 minutes',
    },
    {
      name: 'ends immediately when it is cancelled',
      observation: at(1, done, {}),
      change: { cancelRequested: true },
      state: 'cancelled',
      code: 'cancelled',
    },
    {
      name: 'succeeds when it is cancelled too late',
      observation: at(1, done, done),
      change: { cancelRequested: true },
      state: 'succeeded',
    },
  ];
  it.each(rows)('$name', ({ observation, change, state, code, contains }) => {
    const evaluation = evaluateImageOperation(record(change), observation);
    if (evaluation.state !== 'ended') throw new Error('the operation is still running');
    const { record: ended } = evaluation;
    expect(ended.state).toBe(state);
    expect(ended.problem?.code).toBe(code);
    if (contains !== undefined) expect(ended.problem?.detail).toContain(contains);
    expect(ended.results).toHaveLength(2);
    expect(ended.results[0]).toEqual({ hostId: hostA, ok: true, detail: '', bytes: 100 });
    expect(ended.finishedAt).toBe(new Date(observation.nowMs).toISOString());
    expect(validateRecord(`operations/${id}`, ended)).toBeUndefined();
  });

  it('keeps the coded error of a task in its result, its step and the summary', () => {
    const message = msg('images.registry-disabled');
    const observation = at(5, done, { task: task('failed', toDetail(message)) });
    const evaluation = evaluateImageOperation(record(), observation);
    if (evaluation.state !== 'ended') throw new Error('the operation is still running');
    expect(evaluation.record.results[1]?.codedDetail).toEqual(message);
    expect(JSON.stringify(evaluation.record.problem?.codedDetail)).toContain(message.code);
    for (const operation of [record(), evaluation.record]) {
      expect(composeImageOperation(operation, observation.hostOf).steps[1]?.codedDetail).toEqual(message);
    }
  });

  it('ends with a record that fits in the catalog, even if a thousand hosts report long errors', () => {
    const hosts = Array.from(
      { length: 1_000 },
      (_, at) => `${'1'.repeat(48)}${String(1_000 + at).replaceAll('0', 'a')}` as HostId,
    );
    const failed = task('failed', toDetail(msg('images.blobs-lost', { digests: '\u0000'.repeat(1_024) }), 1_024));
    const hostOf = () => ({ name: 'x', status: 'alive' as const, sinceMs: 0, record: { tasks: [failed] } });
    const evaluation = evaluateImageOperation(record({ hosts }), { hostOf, nowMs: startMs });
    if (evaluation.state !== 'ended') throw new Error('the operation is still running');
    expect(Buffer.byteLength(JSON.stringify(evaluation.record))).toBeLessThan(256 * 1024);
  });
});

describe("the API's view of an image operation", () => {
  const steps = (operation: ImageOperationRecord, observation: ReturnType<typeof at>) =>
    composeImageOperation(operation, observation.hostOf, hostC).steps.map(
      ({ hostName, step, bytes, peers }) => `${hostName} ${step} ${bytes} ${peers}`,
    );

  it('shows the progress of each host, and which hosts are lost', () => {
    expect(steps(record(), at(1, {}, { task: task('running') }))).toEqual(['h1 waiting 0 0', 'h2 running 50 2']);
    expect(steps(record(), at(1, { status: 'dead' }, { status: 'left', task: task('running') }))).toEqual([
      'h1 lost 0 0',
      'h2 lost 50 0',
    ]);
    const operation = composeImageOperation(record(), at(1, {}, { task: task('done') }).hostOf, hostC);
    expect(operation).toMatchObject({ steward: hostC, done: 1, total: 2 });
  });

  it('shows the stored results once it has ended, regardless of what hosts report', () => {
    const results = [
      { hostId: hostA, ok: true, detail: '', bytes: 9 },
      { hostId: hostB, ok: false, detail: 'disk full', bytes: 3 },
    ];
    const operation = composeImageOperation(record({ state: 'failed', results }), at(9, 'gone', {}).hostOf);
    expect(operation).toMatchObject({
      done: 1,
      total: 2,
      steps: [
        { hostName: hostA, step: 'done' },
        { hostName: 'h2', step: 'failed', detail: 'disk full' },
      ],
    });
  });
});
