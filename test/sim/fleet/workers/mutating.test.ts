// A worker changes every field that it sends. Its lies would void the invariants of the mixed simulation, which are about users' data
// and replicas. Here the members must stay sound, and all that they store and serve must stay bounded.

import { expect, it, vi } from 'vitest';
import { recordKinds } from '../../../../agent/daemon/modules.ts';
import type { Log } from '../../../../agent/foundation/lib/log.ts';
import { Calls } from '../../../../agent/foundation/mesh/calls.ts';
import type { BodyCodec } from '../../../../agent/foundation/mesh/codec/body.ts';
import type { Shape } from '../../../../agent/foundation/mesh/worker/rebuild.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { createMeshRobot } from '../../../framework/mesh-robot.ts';
import { checkLog } from '../../../mixed/checks/responses.ts';
import { Dice } from '../../../mixed/dice.ts';
import { Journal } from '../../../mixed/journal.ts';
import { createSharedApi } from '../../../mixed/simulated/shared-api.ts';
import { deployed, deployOf, MiB, onEngines, onMesh, scaleOf, seeds } from '../../framework/agent-scenario.ts';
import { push, testImage } from '../../images/registry/image-scenario.ts';
import { mutatingAgent } from './mutating-agent.ts';
import { EXTRA_MARK, Mutator } from './mutations.ts';

const W = 3;
/** The first round is honest. */
const ROUNDS = process.env.SHOAL_TEST_LONG ? 41 : 13;
/** Longer than any text that the gate lets through, and shorter than those of the mutations. */
const TEXT_LENGTH_MAX = 36_000;
const URL = 'https://git.test/web.git';
const onWorker = {
  allowWorkers: true as const,
  constraints: [{ label: 'host', op: '==' as const, values: [`h${W}`] }],
};
const data = { stack: 'team', volume: 'data' };
const send = await createSharedApi();

const isException = (value: unknown): value is Error => value instanceof Error && !(value instanceof ShoalError);
const describeErrors = (_key: string, value: unknown) => (isException(value) ? value.stack : value);

function logInto(journal: Journal): Log {
  const at = (level: string) => (fields: object, message: string) => {
    const text = `${message} ${JSON.stringify(fields, describeErrors)}`;
    checkLog(journal, 'a member', level, text);
    if (level === 'error' && Object.values(fields).some(isException)) journal.fail('no defect', 'exception', text);
  };
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child: () => logInto(journal) };
}

function checkBounded(journal: Journal, where: string, json: string): void {
  if (json.includes(EXTRA_MARK)) journal.fail('bounded', 'an unknown field has passed', where);
  if (json.split(/["\n]/).some((text) => text.length > TEXT_LENGTH_MAX)) journal.fail('bounded', 'long text', where);
}

/** The requests for which a member asks the worker, or shows what it has said. */
function requestsOf(container: string): (readonly ['GET' | 'POST' | 'DELETE', string])[] {
  const [app, own] = ['/v1/stacks/team/apps/edge', `/v1/containers/${container}`];
  const lists = [
    'hosts',
    `hosts/h${W}`,
    `hosts/h${W}/metrics`,
    'containers',
    'events',
    'operations',
    'volumes',
    'usage',
  ];
  const reads = [
    ...[...lists, 'disk-usage', 'checks?only=controllers', 'usage-report', 'alerts', 'builds'].map(
      (path) => `/v1/${path}`,
    ),
    ...['', '/logs?tail=3', '/logs?since=1h&tail=3', '/logs?previous=true&tail=3', '/metrics'].map(
      (path) => app + path,
    ),
    ...['', '/metrics', '/shells'].map((path) => own + path),
    '/metrics',
  ];
  return [
    ...reads.map((path) => ['GET', path] as const),
    ['POST', `${own}/shells`],
    ['DELETE', `${own}/shells/sh_01ARZ3NDEKTSV4RRFFQ69G5FAV`],
  ];
}

/** The work that makes the worker bid, pull, report, copy and build. */
function commandsOf(mesh: MemoryMesh, round: number): Command[] {
  const commit = mesh.git.repository(URL).commit({ round: String(round) });
  const slow: Command[] = [
    { kind: 'backup.create', stack: 'team', only: [data.volume] },
    { kind: 'build.start', stack: 'team', definition: 'web', trigger: 'manual', ref: 'refs/heads/main', commit },
    { kind: 'volume.move', ...data, toHostId: mesh.host(round % 8 < 4 ? 1 : W).id },
    deployOf('job', 1, {
      ...onWorker,
      env: { ROUND: String(round) },
      volumes: [{ name: `own${round}`, target: '/d' }],
    }),
  ];
  return [scaleOf('edge', 2 - (round % 2)), ...slow.slice(round % 4, (round % 4) + 1)];
}

async function prepare(mesh: MemoryMesh): Promise<void> {
  await push(mesh, 1, testImage('base', 1_000), 'team/base', 'v1');
  for (const number of [1, 2])
    await mesh.run(1, { kind: 'host.set', hostId: mesh.host(number).id, labels: { builds: 'off' } });
  const recipe = { type: 'script', baseImage: 'team/base:v1' } as const;
  const spec = { git: { url: URL, pollIntervalMs: 0, allowWorkers: true }, recipe, repository: 'team/web' } as const;
  await mesh.run(1, { kind: 'build-definition.put', stack: 'team', name: 'web', spec });
  await deployed(mesh, 1, deployOf('vault', 2));
  await deployed(mesh, 1, deployOf('edge', 1, onWorker));
  await deployed(mesh, 1, { kind: 'volume.create', ...data, hostId: mesh.host(W).id });
}

it.each(seeds(20))('keeps the members sound and bounded, with seed %i', async (seed) => {
  const journal = new Journal({});
  const log = logInto(journal);
  const registry = [`127.0.0.1:5000/team/base@${testImage('base', 1_000).digest}`];
  const options = { hosts: 3, workers: [W], latencyMs: 1, memoryBytes: 4_096 * MiB, registry, seed, log };
  await onMesh(options, async (mesh) => {
    let current: Mutator | undefined;
    const restartWorker = async () => {
      mesh.kill(W);
      await mesh.restart(
        W,
        mutatingAgent(() => current),
      );
      await mesh.advance(3_000);
    };
    const members = [mesh.host(1), mesh.host(2)];
    for (const { services } of members)
      services.calls.workerInputRefused.on((_, field) => current ?? journal.fail('honest', 'is refused', field));
    await restartWorker();
    await prepare(mesh);
    const { view } = mesh.host(1).services;
    const authorization = `Bearer ${await createMeshRobot(mesh, 'admin', 'admin')}`;
    const vault = () => members.map(({ services }) => services.view.containersOf('team', 'vault'));
    const before = structuredClone(vault());
    const victim = { hostId: mesh.host(1).id, name: 'h1', containerId: before[0]?.[0]?.id ?? '' };
    const mutator = new Mutator(new Dice(String(seed)), victim);
    const container = view.containersOf('team', 'edge')[0]?.id ?? '';

    for (let round = 0; round < ROUNDS; round++) {
      if (round > 0) current = mutator;
      const { engine } = mesh.host(W);
      for (const { engineId, state } of engine.containers) if (state === 'running') engine.write(engineId, ['a', 'b']);
      for (const command of commandsOf(mesh, round))
        await mesh.run(1, command).catch((error) => expect(error).toBeInstanceOf(ShoalError));
      const { platform } = mesh.host(1 + (round % 2));
      const ask = async ([method, path]: ReturnType<typeof requestsOf>[number]) => {
        const isPost = method === 'POST';
        const headers = { authorization, ...(isPost && { 'content-type': 'application/json' }) };
        const { status, text } = await send(
          { platform, log },
          { method, path, headers, body: isPost ? '{}' : undefined },
        );
        checkBounded(journal, path, text);
        // A worker can cause a 500 by saying that it has failed. The log shows whether it was an exception instead.
        if (status === 401) journal.fail('no forgery', 'the admin is signed out', path);
        if (path.includes('edge/logs') && text.includes('"hostName":"h1"'))
          journal.fail('no forgery', 'a line of another host', path);
      };
      await mesh.settle(Promise.all(requestsOf(container).map(ask)));
      await mesh.advance(2_000);
      for (const { name, services } of members) {
        const records = recordKinds.flatMap((kind) => services.catalog.list(`${kind.name}/` as never));
        checkBounded(journal, `the state of ${name}`, JSON.stringify([records, services.view.hosts()]));
      }
      expect(journal.outcome().failure, mutator.story.join('\n')).toBeUndefined();
      expect([vault(), view.aliveIds().length]).toEqual([before, 2]);
    }

    mesh.kill(W);
    await mesh.advance(1_000);
    current = undefined;
    await restartWorker();
    await deployed(mesh, 2, deployOf('after', 3));
    expect(onEngines(mesh, 'vault')).toHaveLength(2);
    expect(journal.outcome().failure).toBeUndefined();
    expect(mutator.counts.size).toBeGreaterThan(100);
  });
});

/** Lists the places in a schema that allow anything, and to which the gate therefore admits nothing. */
function openParts(shape: Shape, path: string): string[] {
  if (shape.$id === 'CodedMessage' || shape.const !== undefined || shape.enum !== undefined) return [];
  const inner = { ...shape.anyOf, ...shape.properties, ...shape.patternProperties, ...[shape.items ?? []].flat() };
  const own = shape.type === undefined && shape.anyOf === undefined ? [path] : [];
  return [...own, ...Object.entries(inner).flatMap(([key, each]) => openParts(each as Shape, `${path}/${key}`))];
}

it('has a schema for all that a worker may send, and knows who reads each of its streams', async () => {
  const [serve, serveStream] = [vi.spyOn(Calls.prototype, 'serve'), vi.spyOn(Calls.prototype, 'serveStream')];
  await onMesh({ hosts: 2, workers: [2] }, async () => {});
  const [calls, streams] = [[...serve.mock.calls], [...serveStream.mock.calls]];
  vi.restoreAllMocks();
  const check = (method: string, { schema, decodedSchema = schema, isOpaque }: BodyCodec<unknown>) =>
    isOpaque ? [] : openParts((decodedSchema ?? {}) as Shape, method);
  expect([
    ...openParts(HostRecord as object, 'host record'),
    ...calls.flatMap(([{ method, response, toWorkers }]) => (toWorkers ? check(method, response) : [])),
    ...[...calls, ...streams].flatMap(([{ method, request }, , options]) =>
      options?.allowWorker ? check(method, request) : [],
    ),
  ]).toEqual([]);
  // `Calls` does not see the content of a stream. Before you add one here, pass its messages through `gatedCodec` or `Calls.accept`.
  const content = {
    'records that pass Calls.accept': 'logs.history logs.read',
    'messages that pass gatedCodec, admitProblem or parseLimited':
      'builds.worker-run files.open shell.attach volumes.step',
    'bytes, with an end that passes gatedCodec': 'builds.worker-layer databases.task volumes.transfer wal.replay',
    'bytes that a member does not parse': 'images.worker-read port.connect',
  };
  const open = streams.flatMap(([{ method, toWorkers }, , options]) =>
    toWorkers || options?.allowWorker ? method : [],
  );
  expect(new Set(open)).toEqual(new Set(Object.values(content).join(' ').split(' ')));
});
