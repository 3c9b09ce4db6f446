import Type from 'typebox';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { recordCall, writeCall } from '../../../../agent/fleet/workers/uplink-calls.ts';
import { hostIntentRecords, supportedFeatureRecords } from '../../../../agent/foundation/hosts/records.ts';
import { joinReplyCodec, joinRequestCodec } from '../../../../agent/foundation/mesh/codec/join.ts';
import { defineCall, defineStream, type Method } from '../../../../agent/foundation/mesh/define-call.ts';
import { FakeIdentity } from '../../../../agent/foundation/mesh/identity-fake.ts';
import { signedBytes } from '../../../../agent/foundation/mesh/mesh-service.ts';
import { secretVersionRecords } from '../../../../agent/workloads/secrets/records.ts';
import { FEATURES } from '../../../../protocol/foundation/features.ts';
import { parseJoinToken } from '../../../../protocol/foundation/token.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { PROTOCOL_VERSION } from '../../../../protocol/version.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onEngines } from '../../framework/agent-scenario.ts';

const MEMBERS = [1, 2, 3];
const W = 4;
let mesh: MemoryMesh;

const onWorker: Partial<VersionSpec> = {
  allowWorkers: true,
  constraints: [{ label: 'host', op: '==', values: ['h4'] }],
};
const worker = () => mesh.host(W);
const statusOn = (number: number) => mesh.host(number).services.view.host(worker().id)?.status;
const uplinks = () =>
  MEMBERS.filter((number) => worker().services.view.uplinksOf(worker().id).includes(mesh.host(number).id));
const firstUplink = () => mesh.host(uplinks()[0] ?? 0);
const engineIds = () => worker().engine.containers.map(({ engineId }) => engineId);
const anyCall = (method: Method) =>
  defineCall(method, { request: Type.Any(), response: Type.String(), timeoutMs: 5_000, toWorkers: true });

async function connected(): Promise<void> {
  await mesh.until(
    'two uplinks',
    () => uplinks().length === 2 && MEMBERS.every((number) => statusOn(number) === 'alive'),
  );
}

async function setSecret(secret: string, value: string): Promise<void> {
  const encrypted = mesh.host(1).platform.secrets.encrypt('team', secret, Buffer.from(value));
  await mesh.run(1, { kind: 'secret.set', stack: 'team', secret, encrypted });
}

async function refusals(): Promise<string[]> {
  const search = mesh.host(1).platform.audit.search({ actor: 'worker:h4', limit: 200 }, { id: 'admin', role: 'admin' });
  return (await mesh.settle(search)).items.map(({ action, target }) => `${action} ${target}`);
}

beforeAll(async () => {
  mesh = await MemoryMesh.start({ hosts: 5, workers: [W, 5], latencyMs: 1 });
  await mesh.run(1, { kind: 'stack.put', stack: 'team' });
  await setSecret('db', 'password');
  await deployed(mesh, 1, deployOf('web', 1, { ...onWorker, secrets: [{ name: 'db' }] }));
  await connected();
});
afterAll(() => mesh.stop());

describe('a worker', () => {
  it('causes no conflict when both uplinks store its features', async () => {
    const writes = [{ key: supportedFeatureRecords.key(worker().id), value: { features: [...FEATURES] } }];
    const catalogs = uplinks().map((number) => mesh.host(number).services.catalog);
    await mesh.settle(Promise.all(catalogs.map((catalog) => catalog.commit(catalog.draft(writes)))));
    await mesh.advance(5_000);
    expect(
      mesh
        .host(1)
        .platform.events()
        .map(({ kind }) => kind),
    ).not.toContain('catalog.conflict');
  });

  it('joins without the mesh key, credentials or the settings of other hosts', async () => {
    const { body } = await mesh.run(1, { kind: 'token.create', expiresInMs: 60_000, maxUses: 1, worker: true });
    const { tokenId, secret, addresses } = parseJoinToken((body as { token: string }).token);
    const agent = { features: FEATURES, protocolVersion: PROTOCOL_VERSION, agentVersion: 'test' };
    const request = joinRequestCodec.encode({ ...agent, tokenId, secret, name: 'new', addresses: ['/memory/new'] });
    const { hostId } = new FakeIdentity('new');
    const reply = joinReplyCodec.decode(await mesh.settle(mesh.network.dialJoin(hostId, addresses[0] ?? '', request)));
    expect(reply.meshKey).toHaveLength(0);
    const expected = [hostId, ...MEMBERS.map((number) => mesh.host(number).id)].map((id) => `members/${id}`);
    expect(reply.records.map(({ key }) => key).sort()).toEqual(expected.sort());
    await mesh.run(1, { kind: 'member.evict', hostId });
  });

  it('is reached by every host through an uplink, with the true sender', async () => {
    const echo = anyCall('test.echo' as Method);
    const stream = defineStream('audit.files', { request: Type.Any(), timeoutMs: 5_000, toWorkers: true });
    worker().services.calls.serve(echo, (_, { from }) => from);
    worker().services.calls.serveStream(stream, () => (duplex) => void duplex.pipe(duplex));
    for (const { id, services } of MEMBERS.map((number) => mesh.host(number))) {
      expect(await mesh.settle(services.calls.call(worker().id, echo, {}))).toBe(id);
      const duplex = await mesh.settle(services.calls.open(worker().id, stream, {}));
      duplex.end(Buffer.alloc(200_000));
      expect(Buffer.concat(await mesh.settle(duplex.toArray()))).toHaveLength(200_000);
    }
    const fromWorker = mesh.host(5).services.calls.call(worker().id, echo, {});
    await expect(mesh.settle(fromWorker)).rejects.toMatchObject({ code: 'forbidden' });
  });

  it('costs its uplinks nothing while the rest of the catalog changes', async () => {
    await mesh.advance(1_000);
    const views = () =>
      firstUplink()
        .services.controllers.queues()
        .find(({ definition }) => definition.name === 'worker-views')?.runs;
    const before = [views(), worker().disk.writes];
    for (let index = 0; index < 10; index++) await mesh.run(1, { kind: 'stack.put', stack: `other${index}` });
    await mesh.advance(2_000);
    expect([views(), worker().disk.writes]).toEqual(before);
  });

  it('erases a secret from its disk when its replica is gone', async () => {
    await setSecret('brief', 'password');
    await deployed(mesh, 1, deployOf('short-lived', 1, { ...onWorker, secrets: [{ name: 'brief' }] }));
    expect(await worker().disk.text()).toContain('team/brief');
    await deployed(mesh, 1, { kind: 'app.scale', stack: 'team', app: 'short-lived', cluster: 'default', replicas: 0 });
    await mesh.until(
      'the secret to leave',
      () => worker().services.catalog.keys(secretVersionRecords.prefix()).length === 1,
      120_000,
    );
    expect(await worker().disk.text()).not.toContain('team/brief');
  });

  it('stays alive while its uplinks fail one after the other', async () => {
    const [statuses, before] = [new Set<string | undefined>(), engineIds()];
    for (const number of uplinks()) {
      mesh.kill(number);
      await mesh.until('another uplink', () => {
        for (const other of MEMBERS) if (other !== number) statuses.add(statusOn(other));
        return uplinks().length === 2 && !uplinks().includes(number);
      });
      await mesh.restart(number);
      await connected();
    }
    expect([[...statuses], engineIds()]).toEqual([['alive'], before]);
  });

  it('restarts a container while it is cut off, also after a restart of its agent', async () => {
    mesh.partition([W], MEMBERS);
    await mesh.until('its death', () => MEMBERS.every((number) => statusOn(number) === 'dead'), 12_000);
    expect(mesh.host(1).services.view.conditions()).toMatchObject({ majority: true, isolated: false });
    mesh.kill(W);
    worker().secretFiles.files.clear();
    worker().engine.exit(engineIds()[0] ?? '', 1);
    await mesh.restart(W);
    await mesh.until('the restart', () => onEngines(mesh, 'web').length === 1);
    expect(
      worker()
        .engine.startedWith(engineIds()[0] ?? '')
        .files.get('/run/secrets/db'),
    ).toBe('password');
    mesh.heal();
    await connected();
  });
});

describe('a hostile worker', () => {
  it('cannot write the catalog, run commands, gossip or call as a member', async () => {
    const { services, transport } = worker().agent ?? expect.unreachable();
    const { id: uplink } = firstUplink();
    const key = hostIntentRecords.key(uplink);
    const refused = (attempt: Promise<unknown>) =>
      expect(mesh.settle(attempt)).rejects.toMatchObject({ code: 'forbidden' });
    await refused(
      services.catalog.commit(services.catalog.draft([{ key, value: { hostId: uplink, labels: {}, cordoned: true } }])),
    );
    await refused(
      services.commands.run(
        { kind: 'member.evict', hostId: uplink },
        { actor: { id: 'admin', role: 'admin' }, signal: new AbortController().signal },
      ),
    );
    for (const number of MEMBERS)
      await refused(services.calls.call(mesh.host(number).id, anyCall('catalog.store'), []));
    await refused(transport.call(uplink, 'recovery.catalog', new Uint8Array(), { timeoutMs: 1_000 }));
    const envelope = {
      from: mesh.host(1).id,
      isFromWorker: false,
      to: uplink,
      method: 'command',
      timeoutMs: 1,
      hops: 0,
    };
    await refused(
      transport.call(uplink, 'uplink.relay', Buffer.from(`${JSON.stringify(envelope)}\n`), { timeoutMs: 1_000 }),
    );
    transport.send(uplink, { type: 'ping', seq: 1, incarnation: 1 });
    await mesh.advance(2_000);
    await connected();
    const calls = ['catalog.store', 'recovery.catalog', 'relay command', 'gossip'].map((what) => `workerCall ${what}`);
    expect(await refusals()).toEqual(expect.arrayContaining([`workerWrite ${key}`, ...calls]));
    expect(mesh.host(1).services.view.host(uplink)).toMatchObject({ cordoned: false, status: 'alive' });
  });

  it("cannot publish another host's record", async () => {
    const victim = mesh.host(1).services.view.recordOf(mesh.host(5).id);
    const record = {
      incarnation: 2 ** 44,
      sequence: 1,
      payload: JSON.stringify({ ...victim, agentVersion: 'forged' }),
    };
    const signed = await worker().identity.sign(signedBytes({ ...record, payload: Buffer.from(record.payload) }));
    const sent = worker().services.calls.call(firstUplink().id, recordCall, {
      ...record,
      signature: Buffer.from(signed).toString('base64'),
    });
    await expect(mesh.settle(sent)).rejects.toMatchObject({ code: 'forbidden' });
    expect(await refusals()).toContain('workerRecord invalid host record');
  });

  it('cannot flood the catalog or the audit log', async () => {
    const codes: string[] = [];
    for (let index = 0; index < 700 && codes.at(-1) !== 'rate-limited'; index++) {
      const sent = worker().services.calls.call(firstUplink().id, writeCall, Array(4).fill({ key: `tokens/${index}` }));
      codes.push(await mesh.settle(sent).catch(({ code }) => code));
    }
    expect([codes[0], codes.at(-1)]).toEqual(['forbidden', 'rate-limited']);
    expect((await refusals()).length).toBeLessThan(codes.length - 30);
  });

  it('removes its containers and erases its view when it learns of its eviction', async () => {
    mesh.partition([W], MEMBERS);
    await mesh.run(1, { kind: 'member.evict', hostId: worker().id });
    await mesh.advance(1_000);
    mesh.heal();
    await mesh.until('the removal', () => engineIds().length === 0);
    expect(await worker().disk.text()).not.toContain('team/db');
  });
});

describe('the only member', () => {
  it('replaces no replica of its worker when it restarts, and sees the worker shut down', async () => {
    mesh.stop();
    mesh = await MemoryMesh.start({ hosts: 2, workers: [2], latencyMs: 1 });
    await mesh.run(1, { kind: 'stack.put', stack: 'team' });
    await deployed(mesh, 1, deployOf('web', 4, { allowWorkers: true }));
    const status = () => mesh.host(1).services.view.host(mesh.host(2).id)?.status;
    const before = onEngines(mesh, 'web');
    expect(before.join()).toContain('@h2');
    mesh.kill(1);
    await mesh.advance(10_000);
    await mesh.restart(1);
    const seen = new Set<string | undefined>();
    for (let step = 0; step < 150; step++) {
      seen.add(status()).add(onEngines(mesh, 'web').join());
      await mesh.advance(100);
    }
    seen.delete('suspect');
    expect(seen).toEqual(new Set(['alive', before.join()]));
    await mesh.settle(mesh.host(2).services.shutDown());
    await mesh.stopAgent(2);
    await mesh.until('the status left', () => status() === 'left', 6_000);
  });
});
