import { expect, it } from 'vitest';
import { copyRecords } from '../../../../agent/storage/volumes/records.ts';
import { LETS_ENCRYPT_DIRECTORY } from '../../../../protocol/schemas/traffic/certificate.ts';
import { FakePatroni } from '../../../framework/fake-patroni.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { restoresOf } from '../../data/backups/restore/scenario.ts';
import { Databases, pullable } from '../../data/databases/scenario.ts';
import { deployed, deployOf, MiB, onEngines, onMesh } from '../../framework/agent-scenario.ts';
import { passDays } from '../../framework/passing-time.ts';
import { replaceHosts, setNameServers } from '../../framework/replace-hosts.ts';
import { pulling, push, testImage } from '../../images/registry/image-scenario.ts';
import { context, stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { data, insertRows, onData, onlyReplica, replicasOf } from '../../storage/volumes/scenario.ts';

const OLD = [1, 2, 3];
const FRESH = [4, 5, 6];
const ZONE = 'apps.example.com';
const twoProviders = {
  hosts: 6,
  newcomers: FRESH,
  latencyMs: 2,
  zones: ['a', 'a', 'a', 'b', 'b', 'b'],
  zoneLatencyMs: 40,
  linkBytesPerS: MiB,
  localImages: ['postgres:17'],
  registry: pullable,
};

const problemsOf = (mesh: MemoryMesh) =>
  mesh
    .host(4)
    .platform.problems.find()
    .map(({ kind, subject }) => `${kind}: ${subject}`);

/** Returns the files of a volume's current copy. */
function filesOf(mesh: MemoryMesh, via: number, stack: string, name: string): Map<string, string> {
  const volumes = mesh.host(via).platform.volumes.list(stack);
  const { hostId, dockerName = '' } = volumes.find((each) => each.name === name) ?? {};
  const host = mesh.running.find(({ id }) => id === hostId);
  return host?.engine.volumes.get(dockerName)?.files ?? expect.unreachable(`no running host has ${stack}/${name}`);
}

it('moves a database with its backups and log, an image and the audit log', () =>
  onMesh(twoProviders, async (mesh) => {
    const db = new Databases(mesh);
    const { databases, audit } = mesh.host(1).platform;
    const { operationId = '' } = await mesh.settle(
      databases.create('team', { name: 'db', engine: 'postgres', version: '17' }, context),
    );
    await mesh.finished(1, operationId);
    const rangesOn = (via: number) => mesh.host(via).platform.databases.get('team', 'db')?.recovery?.ranges ?? [];
    const isArchiving = (via: number) => rangesOn(via).some(({ toAt }) => !toAt);
    const commit = async (rows: string) => {
      db.servers[0]?.files.set('rows', rows);
      await mesh.advance(3_000);
      return new Date(mesh.clock.nowMs() - 1_500).toISOString();
    };
    await mesh.until('the archive', () => isArchiving(1), 120_000);
    await commit('saved');
    const backup = await restoresOf(mesh, 'team').backUp();
    const before = await commit('before');
    await commit('moved');
    await push(mesh, 1, testImage('tool', 4 * MiB), 'team/tool', '1');
    audit.record({ actor: 'ann', action: 'deploy', target: 'before', result: 'succeeded' });

    await replaceHosts(mesh, OLD, FRESH);

    expect(db.rows).toBe('moved');
    await mesh.until('the archive', () => isArchiving(4), 120_000);
    expect(rangesOn(4)).toHaveLength(1);
    await mesh.settle(pulling(mesh.host(5), 'team/tool', '1'));
    const { items } = await mesh.settle(mesh.host(6).platform.audit.search({ limit: 500 }, context.actor));
    expect(items.map(({ target }) => target)).toContain('before');
    const team = restoresOf(mesh, 'team', () => 4);
    await team.restore({ only: ['db'], at: before });
    expect(db.rows).toBe('before');
    await team.restore({ only: ['db'], backup });
    expect(db.rows).toBe('saved');
    expect(problemsOf(mesh)).toEqual([]);
  }));

it('moves volumes in use, stopped and in the bin, a standby, a zone, its certificate and the uplinks of a worker', () =>
  onMesh({ ...twoProviders, hosts: 7, workers: [7], hasPublicAddresses: true }, async (mesh) => {
    await setNameServers(mesh, 1, ZONE, OLD);
    await mesh.run(1, { kind: 'acme.put', email: 'ops@example.com', directory: LETS_ENCRYPT_DIRECTORY });
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'db', host: `www.${ZONE}`, targetPort: 80 });
    await mesh.run(1, { kind: 'volume.update', ...onData, standbyIntervalMs: 60_000 });
    for (const stack of ['idle', 'gone']) {
      await stackOn(mesh, stack).up({ [stack]: 'volumes: ["one:/data"]' });
      filesOf(mesh, 1, stack, 'one').set('note', stack);
    }
    const [{ id: containerId } = expect.unreachable()] = mesh.host(1).platform.containers({ stack: 'idle' });
    await mesh.run(1, { kind: 'container.power', stack: 'idle', app: 'idle', containerId, action: 'stop' });
    await deployed(mesh, 1, { kind: 'stack.delete', stack: 'gone', toBin: true });
    const issuedOn = (via: number) =>
      mesh
        .host(via)
        .platform.certificates.list()
        .filter(({ source }) => source === 'acme');
    await mesh.until('a certificate', () => issuedOn(1).some(({ notAfter }) => notAfter), 120_000);
    const orders = mesh.acme.orders.length;
    const checkRows = insertRows(mesh);

    await replaceHosts(mesh, OLD, FRESH);

    checkRows();
    const { platform, services } = mesh.host(4);
    for (const stack of ['idle', 'gone']) expect(filesOf(mesh, 4, stack, 'one').get('note')).toBe(stack);
    expect(platform.volumes.list('gone')).toMatchObject([{ isInBin: true }]);
    expect(replicasOf(mesh, 'idle')).toEqual([]);
    const hasStandby = () => /h[456]/.test(platform.volumes.list('team')[0]?.standby?.hostName ?? '');
    await mesh.until('the standby', hasStandby, 120_000);
    expect(await mesh.settle(platform.dnsZones.check(ZONE))).toMatchObject({ state: 'ok' });
    expect([issuedOn(4).length > 0, mesh.acme.orders.length]).toEqual([true, orders]);
    mesh.kill(7);
    await mesh.restart(7);
    const constraints = [{ label: 'host', op: '==' as const, values: ['h7'] }];
    await mesh.until('the worker', () => mesh.host(7).platform.readiness().ready);
    await deployed(mesh, 4, deployOf('edge', 1, { allowWorkers: true, constraints }));
    expect(onEngines(mesh, 'edge')).toEqual(['0@h7 v1']);
    expect(problemsOf(mesh)).toEqual([]);

    await passDays(mesh, 2);
    const hostsWithCopies = services.catalog.list(copyRecords.prefix()).map(({ value }) => value.hostName);
    expect(hostsWithCopies.filter((name) => /h[123]/.test(name))).toEqual([]);
    expect(onlyReplica(mesh).host.number).toBeOneOf(FRESH);
  }));

it('moves a highly available database, and loses no commit', () =>
  onMesh(twoProviders, async (mesh) => {
    new Databases(mesh);
    const patroni = new FakePatroni(mesh);
    const request = { name: 'db', engine: 'postgres', version: '17', ha: true } as const;
    const { operationId = '' } = await mesh.settle(mesh.host(1).platform.databases.create('team', request, context));
    expect((await mesh.finished(1, operationId, 180_000)).problem).toBeUndefined();
    let rows = '';
    mesh.clock.every(500, () => {
      const { primary } = patroni.rolesOf();
      if (primary === undefined) return;
      rows += 'x';
      primary.files.set('rows', `${primary.files.get('rows') ?? ''}x`);
      patroni.rolesOf();
    });

    await replaceHosts(mesh, OLD, FRESH);

    expect(patroni.replicas.map(({ host, files }) => [host.number, files.get('rows')])).toEqual(
      FRESH.map((number) => [number, rows]),
    );
  }));
