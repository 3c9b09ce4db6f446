import { describe, expect, it } from 'vitest';
import { commandTable } from '../../../../agent/daemon/modules.ts';
import { ownerOf } from '../../../../agent/foundation/access/core/access.ts';
import { teamsOf } from '../../../../agent/foundation/access/core/users.ts';
import type { CatalogView } from '../../../../agent/foundation/catalog/core/verdict.ts';
import { confinementOf } from '../../../../agent/tenancy/teams/core/confinement.ts';
import { grantUses } from '../../../../agent/tenancy/teams/core/grant-uses.ts';
import { listTeams } from '../../../../agent/tenancy/teams/core/list-teams.ts';
import { routeIdOf } from '../../../../agent/traffic/ingress/core/route-decisions.ts';
import { routeRecords } from '../../../../agent/traffic/ingress/records.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { OwnedKind } from '../../../../protocol/schemas/tenancy/team.ts';
import { teamLimits } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import type { RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { AcquirableKind, Privilege } from '../../../../protocol/tenancy/team-values.ts';
import {
  approving,
  finishOperations,
  hostB,
  newWorld,
  publicImagesOf,
  type World,
} from '../../../framework/model-world.ts';

const web = { stack: 'red', app: 'web' };
const deploy = (spec: Partial<VersionSpec> = {}, cluster = 'default') =>
  ({ kind: 'app.deploy', ...web, cluster, spec: { image: 'nginx', ...spec }, ...publicImagesOf(spec) }) as const;
const route = (request: Partial<RouteRequest>, stack = 'red'): Command => ({
  kind: 'route.put',
  stack,
  app: 'web',
  targetPort: 80,
  ...request,
});
const give = (type: OwnedKind, name: string, team: string, from: string | null = null): Command => ({
  kind: 'owner.set',
  type,
  name,
  team,
  from,
});
const claim = (type: AcquirableKind, name: string): Command => ({ kind: 'owner.claim', type, name, team: 'red' });
const grant = (cluster: string, ...privileges: Privilege[]): Command => ({
  kind: 'grant.set',
  team: 'red',
  cluster,
  privileges,
});
const nfs = { server: 'nas', path: '/' };
const macvlan = { parent: 'eth0', subnet: '192.168.1.0/24', range: '192.168.1.128/25' };

/** Ann owns team red, where Bob is a developer. Team blue has a network, a private cluster with a host, and routes. */
function twoTeams(): World {
  const world = newWorld();
  world.apply(['ann', 'bob'].map((name) => ({ key: `users/${name}`, value: { name, id: name, role: 'member' } })));
  const commands: Command[] = [
    { kind: 'team.put', team: 'red', owner: 'ann' },
    { kind: 'team.put', team: 'blue' },
    { kind: 'membership.put', team: 'red', user: 'bob', role: 'developer' },
    ...['red', 'blue'].flatMap((stack): Command[] => [
      { kind: 'stack.put', stack },
      { ...deploy(), stack },
    ]),
    give('network', 'blue', 'blue'),
    give('cluster', 'blue', 'blue'),
    give('domain', 'example.com', 'red'),
    give('domain', 'blue.example.com', 'blue'),
    { kind: 'network.create', network: 'blue' },
    { kind: 'network.create', network: 'admins' },
    { kind: 'network.create', network: 'lan', macvlan },
    grant('default', 'nfs'),
    { kind: 'volume.create', stack: 'red', volume: 'share', nfs },
    grant('default'),
    { kind: 'cluster.put', cluster: 'blue', selector: [] },
    { kind: 'cluster.put', cluster: 'edge', selector: [] },
    { kind: 'cluster.add-host', cluster: 'blue', hostId: hostB },
    route({ protocol: 'tcp', port: 5432 }, 'blue'),
    route({ host: 'old.example.com' }, 'blue'),
  ];
  for (const command of commands) world.do(command, approving('domain=old.example.com'));
  return world;
}

const ask = (world: World, id: string, command: Command) =>
  commandTable.decide(command, world, { ...world.context(), actor: { id, role: 'member', teams: teamsOf(world, id) } });
function outcome(...args: Parameters<typeof ask>): string {
  const verdict = ask(...args);
  return verdict.ok ? 'ok' : verdict.code;
}

describe("a developer's command", () => {
  it.each<[Command, string]>([
    [deploy({ ports: [{ container: 80, host: 1024 }], affinity: [{ app: 'red/db', rule: 'with' }] }, 'edge'), 'ok'],
    [deploy({}, 'blue'), 'not-found'],
    [deploy({ networks: [{ name: 'blue' }] }), 'invalid-request'],
    [deploy({ networks: [{ name: 'admins' }] }), 'invalid-request'],
    [deploy({ affinity: [{ app: 'blue/web', rule: 'with' }] }), 'invalid-request'],
    [route({}), 'ok'],
    [route({ host: '*.Shop.example.com.' }), 'ok'],
    [route({ host: 'notexample.com' }), 'forbidden'],
    [route({ host: 'a.BLUE.example.com' }), 'forbidden'],
    [route({ host: '*.example.com' }), 'conflict'],
    [route({ host: 'old.example.com', path: '/login' }), 'conflict'],
    [route({ default: true }), 'conflict'],
    [route({ protocol: 'tcp', port: 5432 }), 'conflict'],
    [{ kind: 'volume.create', stack: 'red', volume: 'data', hostId: hostB }, 'conflict'],
    [{ kind: 'volume.create', stack: 'red', volume: 'data', nfs }, 'forbidden'],
    [{ kind: 'seed.copy', seed: 'sd_1', mode: 'create', stack: 'red', volume: 'data', toHostId: hostB }, 'conflict'],
    [
      {
        kind: 'network.create',
        network: 'new',
        macvlan: { parent: 'eth1', subnet: '192.168.2.0/24', range: '192.168.2.128/25' },
      },
      'forbidden',
    ],
    [claim('stack', 'new'), 'ok'],
    [claim('stack', 'web'), 'conflict'],
    [claim('namespace', 'library'), 'conflict'],
    [claim('namespace', 'docker.io'), 'conflict'],
    [claim('cluster', 'new'), 'forbidden'],
  ])('%j is %s, and reveals no app of another team', (command, expected) => {
    const world = twoTeams();
    expect(outcome(world, 'bob', command)).toBe(expected);
    expect(JSON.stringify(ask(world, 'bob', command))).not.toContain('blue/web');
  });

  it.each<[Privilege, Command]>([
    ['host-access', deploy({ privileged: true })],
    ['host-access', deploy({ capAdd: ['CHOWN', 'NET_RAW'] })],
    ['low-ports', deploy({ ports: [{ container: 80, host: 1023 }] })],
    ['low-ports', route({ protocol: 'tcp', port: 25 })],
    ['low-ports', deploy({ ports: [{ container: 80, host: 7420 }] })],
    ['gpus', deploy({ gpus: 'all', runtime: 'nvidia' })],
    ['device:/dev/fuse', deploy({ devices: ['/dev/fuse:/dev/other:rw'] })],
    ['path:/srv/a', deploy({ initContainers: [{ name: 'a', image: 'a', binds: ['/srv/a/:/a:ro'] }] })],
    ['host-access', deploy({ gpus: 'all', devices: ['/dev/fuse'], binds: ['/srv/a:/a:ro'] })],
    ['macvlan', deploy({ networks: [{ name: 'lan' }] })],
    ['nfs', deploy({ sidecars: [{ name: 'a', image: 'a', volumes: [{ name: 'share', target: '/a' }] }] })],
  ])('needs the grant %s in its own cluster', (privilege, command) => {
    const world = twoTeams();
    world.do(grant('edge', privilege));
    expect(outcome(world, 'bob', command)).toBe('forbidden');
    world.do(grant('default', privilege));
    expect(outcome(world, 'bob', command)).toBe('ok');

    world.do(command);
    const uses = () =>
      grantUses(
        world,
        { team: 'red', cluster: 'default', privileges: [privilege] },
        { containersOf: () => [], operations: [] },
      );
    expect(uses()).toEqual([]);
    world.do(grant('default'));
    expect(uses()).toMatchObject([{ stack: 'red', name: 'web' }]);
    for (const { stop } of uses()) world.do(stop);
  });

  it.each<Partial<VersionSpec>>([
    ...['', ':rw', ':ro,rw', ':ro,z', ':ro,rslave'].map((mode) => ({ binds: [`/srv/a:/a${mode}`] })),
    ...['/srv/ab', '/srv/a/link', '/srv/a/../..', '/dev/fuse'].map((path) => ({ binds: [`${path}:/a:ro`] })),
    { devices: ['/srv/a'] },
    { devices: ['/dev/sda:/dev/fuse'] },
    { runtime: 'other' },
  ])('cannot use %j with narrow grants', (spec) => {
    const world = twoTeams();
    world.do(grant('default', 'gpus', 'path:/srv/a', 'device:/dev/fuse'));
    expect(outcome(world, 'bob', deploy(spec))).toBe('forbidden');
  });

  it('hides GPUs from an app without the grant', () => {
    const world = twoTeams();
    expect(outcome(world, 'bob', deploy({ env: { NVIDIA_VISIBLE_DEVICES: 'all' } }))).toBe('forbidden');
    expect(confinementOf(world, { ...deploy(), hostId: hostB, spec: { image: 'nginx' } }).confinedTo).toEqual([]);
  });

  it("gets no GPUs on a host that has not received the stack's owner", () => {
    const replica = { ...deploy(), hostId: hostB, spec: { image: 'nginx' } };
    expect(confinementOf(newWorld(), { ...replica, team: 'red' }).confinedTo).toEqual([]);
    expect(confinementOf(newWorld(), replica).confinedTo).toBeUndefined();
  });

  it.each(['red', 'blue'])('cannot take a name with a route id that collides with one of team %s', (stack) => {
    const world = twoTeams();
    world.do(route({}));
    const stolen = { host: 'blue.example.com', path: '/login', targetPort: 80 };
    const id = routeIdOf(world, web, stolen);
    world.apply(
      (world as CatalogView).list(routeRecords.prefix(stack)).flatMap(({ key, value }) =>
        value.protocol === 'http'
          ? [
              { key, value: undefined },
              { key: routeRecords.key(stack, 'web', id), value: { ...value, id } },
            ]
          : [],
      ),
    );
    expect(outcome(world, 'bob', route(stolen))).toBe('conflict');
  });

  it('cannot reuse a stored version to get host access', () => {
    const world = twoTeams();
    for (const command of [grant('edge', 'host-access'), deploy({ privileged: true }, 'edge'), grant('edge')])
      world.do(command);
    finishOperations(world);
    const commands: Command[] = [
      { kind: 'app.deploy', ...web, cluster: 'default', version: 2 },
      { kind: 'app.rollback', ...web, cluster: 'default', to: 2 },
      { kind: 'app.deploy', ...web, cluster: 'edge', image: 'evil', ...publicImagesOf() },
      { kind: 'app.scale', ...web, cluster: 'edge', replicas: 2 },
      { kind: 'app.restart', ...web, cluster: 'edge' },
    ];
    for (const command of commands) expect(outcome(world, 'bob', command)).toBe('forbidden');
    expect(outcome(world, 'bob', { kind: 'app.scale', ...web, cluster: 'edge', replicas: 0 })).toBe('ok');
  });
});

describe('a team', () => {
  it.each([
    ...['/', '/var', '/etc/ssl', '/srv/../etc', '//etc', 'srv', '/srv/{{.Task.Slot}}', '/a\0'].map(
      (path) => `path:${path}` as const,
    ),
    ...['/dev', '/dev/sda1', '/dev/nvme0', '/dev/mem', '/dev/shm/a', '/srv/a'].map((path) => `device:${path}` as const),
  ])('cannot be granted %j', (privilege) => {
    expect(twoTeams().ask(grant('default', privilege))).toMatchObject({ code: 'invalid-request' });
  });

  it('keeps its owner as an admin until it has a new one', () => {
    const world = twoTeams();
    const leave = { kind: 'membership.delete', team: 'red', user: 'ann' } as const;
    const handOver = { kind: 'team.put', team: 'red', owner: 'bob' } as const;
    expect(outcome(world, 'ann', leave)).toBe('conflict');
    expect(outcome(world, 'bob', handOver)).toBe('forbidden');
    world.do(handOver);
    expect(outcome(world, 'ann', leave)).toBe('ok');
    world.do({ ...leave, user: 'bob' });
    expect(listTeams(world, (name) => name === 'red')).toMatchObject([{ owner: 'ann', members: [{ user: 'ann' }] }]);
  });

  it('does not get an existing stack of its name, and is deleted only when it has nothing', () => {
    const world = twoTeams();
    const before = [...world.records.keys()];
    world.do({ kind: 'team.put', team: 'web', owner: 'ann' });
    expect([ownerOf(world, 'stack', 'web'), ownerOf(world, 'namespace', 'web')]).toEqual([undefined, 'web']);
    world.do({ kind: 'team.delete', team: 'web' });
    expect([...world.records.keys()]).toEqual(before);
    expect(world.ask({ kind: 'team.delete', team: 'red' })).toMatchObject({ code: 'conflict' });
  });

  it('has a limited number of claims, of which old unused ones are replaced', () => {
    const world = twoTeams();
    for (let index = 0; index < teamLimits.claims.cluster; index++) world.do(claim('cluster', `c${index}`));
    expect(outcome(world, 'ann', claim('cluster', 'more'))).toBe('quota-exceeded');
    world.change('owners/cluster/c3', { claimedAt: '2029-01-01T00:00:00.000Z' });
    world.do(claim('cluster', 'more'));
    expect(ownerOf(world, 'cluster', 'c3')).toBeUndefined();
  });

  it("transfers a stack with its own networks, but not out of the team's private cluster", () => {
    const world = twoTeams();
    world.do({ ...deploy({ networks: [{ name: 'blue' }] }), stack: 'blue', app: 'db' });
    expect(outcome(world, 'ann', give('stack', 'red', 'blue', 'red'))).toBe('not-found');
    expect(outcome(world, 'ann', give('stack', 'blue', 'red', 'blue'))).toBe('not-found');
    world.do(give('stack', 'blue', 'red', 'blue'));
    expect(ownerOf(world, 'network', 'blue')).toBe('red');
    world.do(give('stack', 'blue', 'blue', 'red'));
    world.do({ ...deploy({}, 'blue'), stack: 'blue' });
    expect(world.ask(give('stack', 'blue', 'red', 'blue'))).toMatchObject({ code: 'conflict' });
  });
});

describe('the ceilings', () => {
  const memoryBytes = 1024 ** 3;

  it.each<Partial<VersionSpec>>([
    { ulimits: ['memlock=-1:-1', 'nofile=65536:1048576', 'nproc=65535'], shmSizeBytes: 2 * memoryBytes },
    { sysctls: ['net.core.somaxconn=65535', 'net.ipv4.ip_local_port_range=1024 65000'] },
    { sysctls: ['net.ipv6.conf.all.disable_ipv6=1'], tmpfs: ['/run', '/tmp:mode=1777,size=512M'] },
    { memoryBytes, memorySwap: '2g', cpuShares: 2_048, pidsLimit: 16_384 },
  ])('allow %j', (spec) => expect(outcome(twoTeams(), 'bob', deploy(spec))).toBe('ok'));

  it.each<Partial<VersionSpec>>([
    { cpuShares: 2_049 },
    { pidsLimit: 16_385 },
    { memorySwap: '-1' },
    { memorySwap: '3g' },
    { shmSizeBytes: 3 * memoryBytes },
    ...['size=0', 'size=90%', 'size=1m,size=3G'].map((size) => ({ tmpfs: [`/tmp:${size}`] })),
    ...['nice=40', 'nofile=1024:-1', 'msgqueue=-1'].map((limit) => ({ ulimits: [limit] })),
    ...[
      'ipv4.ip_forward=1',
      'ipv4.conf.all.proxy_arp=1',
      'ipv6.conf.all.disable_ipv6=0',
      'ipv4.tcp_rmem=1 1 0x7fffffff',
    ].map((entry) => ({ sysctls: [`net.${entry}`] })),
    { sidecars: [{ name: 'side', image: 'nginx', cpuShares: 9_000 }] },
  ])('refuse %j until the team has a grant', (spec) => {
    const world = twoTeams();
    const command = deploy({ memoryBytes, ...spec });
    expect(ask(world, 'bob', command)).toMatchObject({
      detail: expect.stringContaining('shoal team grant red kernel-tuning'),
      fieldErrors: [{ pointer: expect.stringContaining(`/spec/${Object.keys(spec)[0]}`) }],
    });
    for (const privilege of ['kernel-tuning', 'host-access'] as const) {
      world.do(grant('default', privilege));
      expect(outcome(world, 'bob', command)).toBe('ok');
    }
  });

  it('apply to every run of a job', () => {
    const world = twoTeams();
    const run = { ...deploy({ cpuShares: 4_096 }), app: 'batch', mode: 'job', startsRun: true } as const;
    for (const command of [grant('default', 'kernel-tuning'), run, grant('default')]) world.do(command);
    expect(outcome(world, 'bob', run)).toBe('forbidden');
  });
});

it('needs no grant to keep some of the default capabilities', () => {
  expect(outcome(twoTeams(), 'bob', deploy({ capDrop: ['ALL'], capAdd: ['cap_net_bind_service'] }))).toBe('ok');
});
