import { createHash } from 'node:crypto';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { hostIntentRecords } from '../../../../agent/foundation/hosts/records.ts';
import { FakeIdentity } from '../../../../agent/foundation/mesh/identity-fake.ts';
import { PRIVATE_CLUSTER_LABEL } from '../../../../protocol/foundation/private-cluster.ts';
import { parseJoinToken } from '../../../../protocol/foundation/token.ts';
import { WORKER_LABEL } from '../../../../protocol/foundation/worker-labels.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, drain, onEngines, onMesh } from '../../framework/agent-scenario.ts';
import { lossOf } from '../whatif/scenario.ts';

/** h4 is a worker of the mesh admins, and h5 belongs to the team red. h3 is a member in red's cluster. */
const [SHARED, OWN] = [4, 5];
const { signal } = new AbortController();
const adminOf = (team: string): { actor: Actor } => ({
  actor: { id: team, role: 'member', teams: [{ team, role: 'admin' }] },
});
const [red, blue] = [adminOf('red'), adminOf('blue')];
const onShared: Partial<VersionSpec> = {
  allowWorkers: true,
  constraints: [{ label: 'host', op: '==', values: ['h4'] }],
};
const ownToken = {
  kind: 'token.create',
  worker: true,
  team: 'red',
  cluster: 'lab',
  expiresInMs: 60_000,
  maxUses: 1,
} as const;
let mesh: MemoryMesh;

const hostsOf = (app: string) => [...new Set(onEngines(mesh, app).map((line) => /@(\w+)/.exec(line)?.[1]))].sort();
const refused = (result: Promise<unknown>, code: string) => expect(result).rejects.toMatchObject({ code });
const grant = (...privileges: string[]) =>
  mesh.run(1, { kind: 'grant.set', team: 'red', cluster: 'lab', privileges } as Command);
const containerOf = (app: string) => mesh.host(1).platform.containers({ app })[0] ?? expect.fail(`${app} runs`);

beforeAll(async () => {
  mesh = await MemoryMesh.start({ hosts: 5, workers: [SHARED, OWN], workerTeams: { [OWN]: 'red' }, latencyMs: 1 });
  for (const team of ['red', 'blue']) await mesh.addTeam(team);
  await mesh.run(1, { kind: 'stack.put', stack: 'team' }, red);
  await mesh.run(1, { kind: 'cluster.put', cluster: 'lab', selector: [] }, red);
  await mesh.run(1, { kind: 'cluster.add-host', cluster: 'lab', hostId: mesh.host(3).id });
  const { catalog } = mesh.host(1).services;
  const key = hostIntentRecords.key(mesh.host(OWN).id);
  const intent = { hostId: mesh.host(OWN).id, labels: { [PRIVATE_CLUSTER_LABEL]: 'lab' }, cordoned: false };
  await mesh.settle(catalog.commit(catalog.draft([{ key, value: intent }])));
  await mesh.advance(2_000);
});
afterAll(() => mesh.stop());

it('places apps, global apps and jobs on a worker only if they ask for it', async () => {
  await deployed(mesh, 1, deployOf('plain', 4));
  await deployed(mesh, 1, deployOf('open', 3, { allowWorkers: true }));
  await deployed(mesh, 1, { ...deployOf('private', 2), cluster: 'lab' });
  await deployed(mesh, 1, {
    kind: 'app.deploy',
    stack: 'team',
    app: 'agent',
    mode: 'global',
    cluster: 'default',
    spec: { image: 'test:1' },
  });
  expect(['plain', 'open', 'private', 'agent'].map(hostsOf)).toEqual([
    ['h1', 'h2'],
    ['h1', 'h2', 'h4'],
    ['h3', 'h5'],
    ['h1', 'h2'],
  ]);
  await deployed(mesh, 1, deployOf('job', 1, { ...onShared, restart: 'never' }));
  mesh.host(SHARED).engine.exit(containerOf('job').engineId ?? '', 0);
  await mesh.until('the run to succeed', () => mesh.host(2).platform.runs({ app: 'job' })[0]?.state === 'succeeded');
});

it("estimates an app's capacity in its own cluster", () => {
  const { cluster, hosts } = mesh.host(1).platform.capacity({ app: 'team/private' });
  expect([cluster, hosts.filter(({ replicas }) => replicas > 0).length]).toEqual(['lab', 2]);
});

it('takes the replicas and secrets of an app that stops asking for workers off them', async () => {
  await deployed(mesh, 1, deployOf('open', 3));
  expect(hostsOf('open')).toEqual(['h1', 'h2']);
  const { platform } = mesh.host(SHARED);
  const isKnown = () => platform.versions('team', 'open').some(({ spec }) => spec.image === 'test:1');
  expect(isKnown()).toBe(true);
  await mesh.until('the spec to leave the view', () => !isKnown(), 90_000);
});

it('gives a replica the value of a secret that was changed just before', async () => {
  for (const value of ['first', 'second']) {
    const encrypted = mesh.host(2).platform.secrets.encrypt('team', 'db', Buffer.from(value));
    await mesh.run(2, { kind: 'secret.set', stack: 'team', secret: 'db', encrypted });
    await deployed(mesh, 2, deployOf('edge', 1, { ...onShared, env: { value }, secrets: [{ name: 'db', env: 'DB' }] }));
    expect(JSON.stringify(mesh.host(SHARED).engine.startedWith(containerOf('edge').engineId ?? ''))).toMatch(
      new RegExp(`DB\\W+${value}`),
    );
  }
});

it('reads and forwards the logs of a worker, which does not learn the collector', async () => {
  const url = 'https://collector.example.com/secret-path';
  await mesh.run(1, { kind: 'log-forward.put', name: 'all', url });
  await mesh.advance(1_000);
  mesh.host(SHARED).engine.write(containerOf('edge').engineId ?? '', ['hello']);
  await mesh.until('the line to arrive', () => mesh.collectors.lines.has(url));
  expect(mesh.collectors.lines.get(url)).toMatchObject([{ host: 'h4', app: 'edge', text: 'hello' }]);
  expect(await mesh.host(SHARED).disk.text()).not.toContain('secret-path');
  const logs = mesh.host(3).platform.searchLogs({ stack: 'team', app: 'edge' }, { follow: false }, signal);
  expect((await mesh.settle(Array.fromAsync(logs))).flat()).toMatchObject([{ hostName: 'h4', text: 'hello' }]);
  expect((await mesh.settle(mesh.host(3).platform.usage())).missing).toEqual([]);
});

it('keeps the replicas of a cut-off worker under their host loss policy, even if no member has its record', async () => {
  await mesh.run(1, { kind: 'app.put', stack: 'team', app: 'kept', onHostLoss: { replace: 'never', afterMs: 0 } });
  await deployed(mesh, 1, deployOf('kept', 3, { allowWorkers: true }));
  const before = onEngines(mesh, 'kept');
  mesh.partition([1, 2, 3, OWN], [SHARED]);
  for (const number of [1, 2, 3]) mesh.kill(number);
  for (const number of [1, 2, 3]) await mesh.restart(number);
  await mesh.advance(45_000);
  expect(onEngines(mesh, 'kept')).toEqual(before);
  mesh.heal();
  await mesh.advance(15_000);
  expect(onEngines(mesh, 'kept')).toEqual(before);
});

it('accepts the warnings of a worker about its logs, metrics and standbys', async () => {
  const kinds = ['log-source.skipped', 'metrics.damaged', 'volume.standby-kept'];
  for (const kind of kinds) mesh.host(SHARED).services.events.record({ kind, message: verbatim(kind) });
  await mesh.advance(2_000);
  expect(
    mesh
      .host(1)
      .platform.events()
      .map(({ kind }) => kind),
  ).toEqual(expect.arrayContaining(kinds));
});

it('starts no second replica on a worker that returns with the first', () =>
  onMesh({ hosts: 3, workers: [3], latencyMs: 20 }, async (small) => {
    const constraints: VersionSpec['constraints'] = [{ label: 'host', op: '==', values: ['h3'] }];
    await deployed(small, 1, deployOf('edge', 1, { allowWorkers: true, constraints }));
    small.partition([1, 2], [3]);
    await small.advance(30_000);
    small.heal();
    await small.advance(15_000);
    const events = small.host(1).platform.events({ app: 'edge' });
    expect(events.map(({ kind }) => kind)).toContain('app.unplaced');
    expect(events.map(({ kind }) => kind)).not.toContain('container.removed');
    expect(onEngines(small, 'edge')).toHaveLength(1);
  }));

it('lets a team add hosts and use host options on them only with the grant, and only there', async () => {
  const privileged = { ...deployOf('root', 2, { privileged: true }), cluster: 'lab' };
  await refused(mesh.run(1, ownToken, red), 'forbidden');
  await refused(mesh.run(1, privileged, red), 'forbidden');
  await grant('own-hosts');
  await refused(mesh.run(1, ownToken, blue), 'not-found');
  await refused(
    mesh.run(1, { kind: 'token.create', cluster: 'lab', expiresInMs: 60_000, maxUses: 1 }, red),
    'forbidden',
  );
  const { worker: _worker, ...asMember } = ownToken;
  await refused(mesh.run(1, asMember, red), 'invalid-request');
  await refused(mesh.run(1, { ...privileged, cluster: 'default' }, red), 'forbidden');
  const { operationId = '' } = await mesh.run(1, privileged, red);
  expect((await mesh.finished(1, operationId)).state).toBe('succeeded');
  expect(hostsOf('root')).toEqual(['h5']);
  const uses = mesh.host(1).platform.grantUses({ team: 'red', cluster: 'lab', privileges: ['host-access'] });
  expect(uses.map(({ name }) => name)).toEqual(['root']);

  const { token } = (await mesh.run(1, { ...ownToken, name: 'gpu1' }, red)).body as { token: string };
  const { tokenId, secret } = parseJoinToken(token);
  const hostId: HostId = new FakeIdentity('new').hostId;
  const secretHash = createHash('sha256').update(secret).digest('hex');
  const join = {
    kind: 'member.admit',
    tokenId,
    secretHash,
    hostId,
    name: 'h1-lookalike',
    addresses: ['/memory/new'] as string[],
  } as const;
  const admit = () =>
    mesh.settle(mesh.host(1).services.commands.run(join, { actor: { id: tokenId, role: 'admin' }, signal }));
  await grant();
  await refused(admit(), 'forbidden');
  await grant('own-hosts');
  await admit();
  expect(mesh.host(1).platform.host('gpu1')).toMatchObject({
    worker: { team: 'red' },
    labels: { [PRIVATE_CLUSTER_LABEL]: 'lab' },
  });
});

it("lets a team's admins manage only the team's own hosts, which stay in its cluster", async () => {
  const cordon = (number: number): Command => ({ kind: 'host.set', hostId: mesh.host(number).id, cordoned: true });
  for (const number of [3, SHARED]) await refused(mesh.run(1, cordon(number), red), 'forbidden');
  await refused(mesh.run(1, cordon(OWN), blue), 'forbidden');
  await deployed(mesh, 1, { kind: 'app.delete', stack: 'team', app: 'root' });
  await refused(mesh.run(1, { kind: 'host.set', hostId: mesh.host(OWN).id, pricePerHour: 0 }, red), 'forbidden');
  await mesh.run(1, cordon(OWN), red);
  await refused(
    mesh.run(1, { kind: 'owner.set', type: 'cluster', name: 'lab', team: 'blue', from: 'red' }),
    'conflict',
  );
  expect((await mesh.finished(1, await drain(mesh, 1, OWN))).state).toBe('succeeded');
  expect(hostsOf('private')).toEqual(['h3']);
  await refused(
    mesh.run(1, { kind: 'cluster.remove-host', cluster: 'lab', hostId: mesh.host(OWN).id }, red),
    'conflict',
  );
  await mesh.run(1, { kind: 'host.remove', hostId: mesh.host(OWN).id }, red);
  await mesh.until(
    'its assignments to end',
    () => mesh.host(2).services.view.assignmentsOn(mesh.host(OWN).id).length === 0,
  );
});

it('never lets own-hosts put host options on a member, whatever is revoked or made public', async () => {
  const privileged = deployOf('escape', 1, { privileged: true });
  await mesh.run(1, { kind: 'cluster.put', cluster: 'spare', selector: [] }, red);
  const ofSpare = { kind: 'grant.set', team: 'red', cluster: 'spare', privileges: ['own-hosts'] };
  await mesh.run(1, ofSpare as Command);
  await refused(mesh.run(1, { ...privileged, cluster: 'spare' }, red), 'forbidden');

  const gpu1 = mesh.host(1).platform.host('gpu1') ?? expect.fail('gpu1 has joined');
  await mesh.run(1, { kind: 'host.remove', hostId: gpu1.id, force: true });
  await deployed(mesh, 1, { kind: 'app.delete', stack: 'team', app: 'private' });
  await mesh.run(1, { kind: 'cluster.remove-host', cluster: 'lab', hostId: mesh.host(3).id });
  await mesh.run(1, { kind: 'owner.delete', type: 'cluster', name: 'lab' });
  await mesh.run(1, { kind: 'cluster.put', cluster: 'lab', selector: [] });
  const { operationId = '' } = await mesh.run(1, { ...privileged, cluster: 'lab' }, red);
  expect((await mesh.finished(1, operationId)).state).toBe('failed');
  expect(hostsOf('escape')).toEqual([]);
});

it('advises a worker if an app that runs only on workers would lose its host', async () => {
  const small = await MemoryMesh.start({ hosts: 2, workers: [2], latencyMs: 1 });
  onTestFinished(() => small.stop());
  await small.run(1, { kind: 'stack.put', stack: 'team' });
  const constraints = [{ label: WORKER_LABEL, op: '==' as const, values: ['true'] }];
  await deployed(small, 1, deployOf('edge', 1, { allowWorkers: true, constraints }));
  const { findings } = await lossOf(small, { host: 'h2' });
  expect(findings.map(({ command }) => command)).toContain('shoal host add --worker');
});
