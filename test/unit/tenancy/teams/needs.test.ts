import { describe, expect, it } from 'vitest';
import { commandTable } from '../../../../agent/daemon/modules.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import type { CatalogView, Verdict } from '../../../../agent/foundation/catalog/core/verdict.ts';
import { adoptedProjectRecords } from '../../../../agent/stacks/deploys/records.ts';
import { copyRecords } from '../../../../agent/storage/volumes/records.ts';
import { approvalsOf } from '../../../../agent/tenancy/teams/core/approvals.ts';
import { grantUses } from '../../../../agent/tenancy/teams/core/grant-uses.ts';
import { planTransfer } from '../../../../agent/tenancy/teams/core/transfer-stack.ts';
import { appRecords } from '../../../../agent/workloads/apps/records.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { OwnedKind } from '../../../../protocol/schemas/tenancy/team.ts';
import type { RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { Privilege } from '../../../../protocol/tenancy/team-values.ts';
import { approving, finishOperations, newWorld, publicImagesOf, type World } from '../../../framework/model-world.ts';

const web = { stack: 'red', app: 'web' };
const here = { ...web, cluster: 'default' };
const bob: Actor = { id: 'bob', role: 'member', teams: [{ team: 'red', role: 'developer' }] };

const deploy = (spec: Partial<VersionSpec> = {}) =>
  ({ kind: 'app.deploy', ...here, spec: { image: 'nginx', ...spec }, ...publicImagesOf(spec) }) as const;
const scale = (replicas: number): Command => ({ kind: 'app.scale', ...here, replicas });
const route = (request: Partial<RouteRequest>, stack = 'red'): Command => ({
  kind: 'route.put',
  ...web,
  stack,
  targetPort: 80,
  ...request,
});
const grant = (...privileges: Privilege[]) =>
  ({ kind: 'grant.set', team: 'red', cluster: 'default', privileges }) as const;
const give = (type: OwnedKind, name: string, team: string, from: string | null = null): Command => ({
  kind: 'owner.set',
  type,
  name,
  team,
  from,
});
const toBin: Command = { kind: 'stack.delete', stack: 'red', toBin: true, others: 'remove' };
const undelete: Command = { kind: 'stack.undelete', stack: 'red' };
const restart: Command = { kind: 'app.restart', ...here };
const rename: Command = { kind: 'stack.rename', stack: 'red', name: 'rose' };

/** Creates the teams red and blue, each with its stack, and then completes the commands one by one. */
function worldAfter(...commands: Command[]): World {
  const world = newWorld();
  for (const team of ['red', 'blue']) {
    world.do({ kind: 'team.put', team });
    world.do({ kind: 'stack.put', stack: team });
  }
  for (const command of commands) {
    world.do(command);
    finishOperations(world);
  }
  return world;
}

const outcomeOf = (verdict: Verdict) => (verdict.ok ? 'ok' : verdict.code);
const askedBy = (verdict: Verdict) => (verdict.ok ? [] : verdict.fieldErrors.map(({ detail }) => detail.params.need));
const approved = (world: World) => approvalsOf(world).map(({ need }) => need);

function cancelOf(world: CatalogView): Command {
  const operationId = world.get(appRecords.key('red', 'web'))?.deployments[0]?.operationId as OperationId;
  return { kind: 'operation.cancel', stack: 'red', stewardKey: 'apps/red/web', operationId };
}

describe.each<[Privilege, Partial<VersionSpec>, string]>([
  ['host-access', { pid: 'host' }, 'pid=host'],
  ['host-access', { sidecars: [{ name: 'side', image: 'nginx', runtime: 'kata' }] }, 'runtime=kata'],
  ['gpus', { env: { NVIDIA_VISIBLE_DEVICES: 'all' } }, 'gpus=all'],
  ['kernel-tuning', { cpuShares: 4_096 }, 'cpuShares=4096'],
  ['critical', { priority: 'critical' }, 'priority=critical'],
])('after %s is revoked from an app with %j', (privilege, spec, need) => {
  const revoked = (...commands: Command[]) =>
    worldAfter(grant(privilege), { ...deploy(spec), replicas: 2 }, ...commands, grant());

  it.each<[string, Command[], Command]>([
    ['deploy', [], deploy({ ...spec, command: ['new'] })],
    [
      'store a version',
      [],
      { kind: 'version.create', ...web, spec: { ...deploy(spec).spec, command: ['new'] }, ...publicImagesOf(spec) },
    ],
    ['restart', [], restart],
    ['scale up', [], scale(3)],
    ['scale up from zero', [scale(0)], scale(1)],
    ['turn on autoscaling', [], { kind: 'autoscale.set', ...here, policy: { min: 2, max: 5, cpuMilli: 100 } }],
    ['roll back', [deploy()], { kind: 'app.rollback', ...here }],
    ['deploy a stored version', [deploy()], { kind: 'app.deploy', ...here, version: 1 }],
    ['choose a stored version without replicas', [deploy(), scale(0)], { kind: 'app.deploy', ...here, version: 1 }],
    ['rename the stack', [], rename],
    ['undelete the stack', [toBin], undelete],
  ])('a developer cannot %s, and a mesh admin is asked', (_, before, command) => {
    const world = revoked(...before);
    expect(outcomeOf(world.ask(command, bob))).toBe('forbidden');
    expect(outcomeOf(world.ask(command))).toBe('approval-required');
    expect(askedBy(world.ask(command))).toEqual([need]);
    expect(outcomeOf(world.ask(command, approving('another=need')))).toBe('approval-required');
    expect(outcomeOf(world.ask(command, approving(need)))).toBe('ok');
    world.do(grant(privilege));
    expect(outcomeOf(world.ask(command, bob))).toBe('ok');
  });

  it.each<Command>([
    scale(1),
    scale(0),
    { kind: 'app.undeploy', ...here },
    { kind: 'app.delete', ...web },
    { kind: 'app.put', ...web, description: 'Still running' },
    { ...deploy(), replicas: 5 },
    route({}),
    toBin,
  ])('a developer can still send %j', (command) => expect(outcomeOf(revoked().ask(command, bob))).toBe('ok'));

  it('a global app that no host takes at the moment counts as running', () => {
    const world = worldAfter(grant(privilege), { ...deploy(spec), mode: 'global' }, grant());
    const deployments = (world as CatalogView).get(appRecords.key('red', 'web'))?.deployments;
    world.change('apps/red/web', { deployments: deployments?.map((each) => ({ ...each, replicas: 0 })) });
    expect(outcomeOf(world.ask(rename, bob))).toBe('forbidden');
    world.do({ kind: 'app.undeploy', ...here }, bob);
    for (const command of [cancelOf(world), deploy(spec)]) expect(outcomeOf(world.ask(command, bob))).toBe('forbidden');
  });

  it('a canary can be aborted, but not continued', () => {
    const world = worldAfter(grant(privilege), { ...deploy(), replicas: 3 });
    world.do({ ...deploy(spec), canary: { count: 1 } });
    world.do(grant());
    const act = (action: 'continue' | 'abort') => outcomeOf(world.ask({ kind: 'app.rollout', ...here, action }, bob));
    expect([act('continue'), act('abort')]).toEqual(['forbidden', 'ok']);
  });

  it('a rollout away from it cannot be scaled up, because a failure would return to it', () => {
    const world = revoked();
    world.do(deploy(), bob);
    const autoscale: Command = { kind: 'autoscale.set', ...here, policy: { min: 2, max: 6, cpuMilli: 100 } };
    for (const command of [scale(9), autoscale])
      expect(world.ask(command, bob)).toMatchObject({ codedDetail: { code: 'needs.fallback' } });
    expect(outcomeOf(world.ask({ kind: 'app.rollout', ...here, action: 'abort' }, bob))).toBe('ok');
  });

  it('nothing brings it back while it is being undeployed', () => {
    const world = revoked();
    world.do({ kind: 'app.undeploy', ...here });
    for (const command of [{ ...deploy(spec), replicas: 1 }, scale(1), cancelOf(world), deploy()])
      expect(outcomeOf(world.ask(command, bob)), command.kind).toBe('forbidden');
  });

  it('it counts as a use while a failed deploy would return to it', () => {
    const world = worldAfter(grant(privilege), deploy(spec));
    for (const command of [{ kind: 'app.undeploy', ...here } as const, { ...deploy(), replicas: 1 }, grant()])
      world.do(command);
    expect(grantUses(world, grant(privilege), { containersOf: () => [], operations: [] })).toMatchObject([
      { name: 'web' },
    ]);
  });

  it('a cron job can be suspended, but not resumed, rescheduled or run', () => {
    const cron = { ...deploy(spec), mode: 'cron', schedule: '@yearly' } as const;
    const world = worldAfter(grant(privilege), cron, grant());
    const put = (change: object) => outcomeOf(world.ask({ kind: 'app.put', ...web, ...change }, bob));
    expect(put({ schedule: '* * * * *' })).toBe('forbidden');
    expect(outcomeOf(world.ask({ kind: 'app.deploy', ...here, startsRun: true }, bob))).toBe('forbidden');
    world.do({ kind: 'app.put', ...web, suspended: true }, bob);
    expect(put({ suspended: false })).toBe('forbidden');
  });

  it('it can be stopped in the bin, and the stack then comes back without it', () => {
    const world = revoked(toBin);
    expect(world.ask(undelete, bob)).toMatchObject({ detail: expect.stringContaining('shoal app undeploy red/web') });
    for (const { stop } of grantUses(world, grant(privilege), { containersOf: () => [], operations: [] }))
      world.do(stop);
    expect(outcomeOf(world.ask(undelete, bob))).toBe('ok');
  });

  it('an operation can start it again with the needs that it had when that began, and no others', () => {
    const sender = (number: number, app = 'web'): Actor => ({ ...bob, keptVersion: { stack: 'red', app, number } });
    const world = revoked();
    const again = deploy({ ...spec, command: ['new'] });
    expect(outcomeOf(world.ask(again, sender(1, 'other')))).toBe('forbidden');
    expect(outcomeOf(world.ask(deploy({ ...spec, privileged: true }), sender(1)))).toBe('forbidden');
    expect(world.do(again, sender(1)).ok && approved(world)).toEqual([]);
    finishOperations(world);
    world.do(deploy({}), bob);
    finishOperations(world);
    expect(outcomeOf(world.ask(again, sender(3)))).toBe('forbidden');
  });
});

it('covers a kind of command that the guard has never heard of', () => {
  const world = worldAfter(grant('host-access'), deploy({ pid: 'host' }), grant());
  const key = appRecords.key('red', 'web');
  const app = (world as CatalogView).get(key);
  const writes = [{ key, value: { ...app, deployments: app?.deployments.map((each) => ({ ...each, replicas: 9 })) } }];
  const accepted = { ok: true, writes, body: {}, primaryKey: key } as const;
  expect(outcomeOf(commandTable.checkResult(accepted, world, { actor: bob, nowMs: 0 }))).toBe('forbidden');
});

describe('an approval', () => {
  const binds = ['/srv/a:/a'];
  function approvedWorld(): World {
    const world = worldAfter();
    world.do(deploy({ binds }), approving('binds=/srv/a:/a', 'privileged=true'));
    finishOperations(world);
    return world;
  }

  it('names one value and who gave it, and holds for the developers of one stack', () => {
    const world = approvedWorld();
    expect(approvalsOf(world)).toMatchObject([{ stack: 'red', need: 'binds=/srv/a:/a', approvedBy: 'tk_admin' }]);
    expect(outcomeOf(world.ask(deploy({ binds, command: ['new'] }), bob))).toBe('ok');
    for (const spec of [{ binds: ['/srv:/a'] }, { binds, privileged: true }])
      expect(outcomeOf(world.ask(deploy(spec), bob))).toBe('forbidden');
    world.do(give('stack', 'other', 'red'));
    world.do({ kind: 'stack.put', stack: 'other' });
    expect(outcomeOf(world.ask({ ...deploy({ binds }), stack: 'other' }, bob))).toBe('forbidden');
  });

  it('is not stored for what a grant allows, and is not asked for in a stack without a team', () => {
    const world = worldAfter(grant('host-access'));
    world.do(deploy({ pid: 'host' }), approving('pid=host'));
    world.do({ ...deploy({ pid: 'host' }), stack: 'web' });
    expect(approved(world)).toEqual([]);
  });

  it.each<[string, Actor]>([
    ['a member', { ...bob, approvedNeeds: ['pid=host'] }],
    ["a mesh admin's coding agent", { ...approving('pid=host'), restriction: 'deploy' }],
  ])('cannot come from %s', (_, actor) =>
    expect(outcomeOf(worldAfter().ask(deploy({ pid: 'host' }), actor))).toBe('forbidden'),
  );

  it('does not survive a transfer, also not one that is undone', () => {
    const world = approvedWorld();
    expect(askedBy(world.ask(give('stack', 'red', 'blue', 'red')))).toEqual(['binds=/srv/a:/a']);
    world.do(scale(0));
    finishOperations(world);
    world.do(give('stack', 'red', 'blue', 'red'));
    world.do(give('stack', 'red', 'red', 'blue'));
    expect(outcomeOf(world.ask(scale(1), bob))).toBe('forbidden');
  });

  it('does not pass to a later stack with that name', () => {
    const world = approvedWorld();
    world.change('stacks/red', { createdAt: '2031-01-01T00:00:00.000Z' });
    expect(outcomeOf(world.ask(restart, bob))).toBe('forbidden');
  });

  it.each<[string, Command[], number]>([
    ['its grant is revoked', [grant('host-access'), grant()], 0],
    ['it is named', [{ ...grant(), revokedApprovals: [{ need: 'binds=/srv/a:/a' }] }], 0],
    ['its privilege is named', [{ ...grant(), revokedApprovals: [{ need: 'host-access' }] }], 0],
    ['another grant is revoked', [grant('nfs'), grant()], 1],
    ['it is named for another stack', [{ ...grant(), revokedApprovals: [{ need: 'host-access', stack: 'blue' }] }], 1],
  ])('ends or stays when %s', (_, commands, count) => {
    const world = approvedWorld();
    for (const command of commands) world.do(command);
    expect(approved(world)).toHaveLength(count);
  });

  it('of driver options does not cover a new volume with that name', () => {
    const world = worldAfter({ kind: 'volume-plugin.put', name: 'rclone' });
    const create: Command = {
      kind: 'volume.create',
      stack: 'red',
      volume: 'data',
      plugin: { driver: 'rclone', dockerName: 'data', encryptedOptions: 'a' },
    };
    world.do(create, approving('driver-options=data'));
    expect(outcomeOf(world.ask(deploy({ volumes: [{ name: 'data', target: '/data' }] }), bob))).toBe('ok');
    world.do({ kind: 'volume.delete', stack: 'red', volume: 'data' }, bob);
    expect(outcomeOf(world.ask(create, bob))).toBe('forbidden');
  });
});

describe('a mesh admin is asked before a team gets', () => {
  const inVault = `vault/core@sha256:${'0'.repeat(64)}`;
  const nfs = { server: 'nas', path: '/export' };
  const setup: Command[] = [
    deploy(),
    { ...deploy(), stack: 'blue' },
    give('namespace', 'vault', 'blue'),
    give('domain', 'blue.test', 'blue'),
    route({ host: 'www.blue.test' }, 'blue'),
    { kind: 'network.create', network: 'bank' },
  ];

  it.each<[string, Command]>([
    ['image=vault/core', { ...deploy({ image: 'vault/core' }), resolvedImage: inVault }],
    ['image=local-only', { kind: 'app.deploy', ...here, spec: { image: 'local-only' } }],
    ['network=bank', deploy({ networks: [{ name: 'bank' }] })],
    ['stack=blue', deploy({ affinity: [{ app: 'blue/web', rule: 'with' }] })],
    ['domain=www.blue.test', route({ host: 'www.blue.test', path: '/login' })],
    ['domain=nobody.test', route({ host: 'nobody.test' })],
    ['domain=*', route({ default: true })],
    ['port=25', route({ protocol: 'tcp', port: 25 })],
    ['nfs=nas:/export', { kind: 'volume.create', stack: 'red', volume: 'share', nfs }],
  ])('%s, by a command or by a transfer', (need, command) => {
    const world = worldAfter(...setup);
    expect(world.ask(command, bob).ok).toBe(false);
    expect(askedBy(world.ask(command))).toEqual([need]);

    world.do({ kind: 'owner.delete', type: 'stack', name: 'red' });
    world.do(command);
    // These would move with the stack if it alone used them.
    world.do({ ...deploy({ networks: [{ name: 'bank' }] }), stack: 'web' });
    world.do(route({ host: 'nobody.test', path: '/other' }, 'web'));
    const transfer = { ...give('stack', 'red', 'red'), force: true };
    expect(askedBy(world.ask(transfer))).toEqual([need]);
    world.do(transfer, approving(need));
    expect(approved(world)).toEqual([need]);
  });

  it('the Docker network of an adopted app', () => {
    const world = worldAfter({ ...deploy(), stack: 'web' });
    const sharedNetworks = [{ app: 'web', networks: [{ name: 'proxy', aliases: [] }], labels: {} }];
    world.apply([{ key: adoptedProjectRecords.key('web'), value: { stack: 'web', sharedNetworks } }]);
    const plan = planTransfer(world, { stack: 'web', from: undefined, team: 'red' }, world.context());
    expect(JSON.stringify(plan)).toContain('docker-network=proxy, a Docker network');
    expect(askedBy(world.ask(give('stack', 'web', 'red')))).toEqual(['docker-network=proxy']);
  });

  it('a Docker volume of a host', () => {
    const world = worldAfter({ kind: 'volume.create', stack: 'red', volume: 'data' });
    const copy = { isAdopted: true, hostName: 'h1', dockerName: 'old' };
    world.apply([{ key: `${copyRecords.prefix('red', 'data')}1`, value: copy }]);
    const command = deploy({ volumes: [{ name: 'data', target: '/data' }] });
    expect([outcomeOf(world.ask(command, bob)), askedBy(world.ask(command))]).toEqual([
      'forbidden',
      ['docker-volume=h1:old'],
    ]);
  });
});

describe('a name or a port that a team has lost', () => {
  const lose: Command[] = [{ kind: 'owner.delete', type: 'domain', name: 'red.test' }, grant()];
  const setup: Command[] = [deploy(), give('domain', 'red.test', 'red'), grant('low-ports')];

  it.each([route({ host: 'a.red.test' }), route({ protocol: 'tcp', port: 25 })])(
    'stays, but not through the bin: %j',
    (put) => {
      const world = worldAfter(...setup, put, ...lose);
      const { id } = world.do(put, bob).body as { id: string };
      world.do(toBin, bob);
      finishOperations(world);
      expect(world.ask(undelete, bob)).toMatchObject({
        detail: expect.stringContaining(`shoal route rm red/web ${id}`),
      });
      world.do({ kind: 'route.delete', ...web, route: id }, bob);
      expect(outcomeOf(world.ask(undelete, bob))).toBe('ok');
    },
  );
});

it('does not rename a stack onto a name of which another team serves a path', () => {
  const world = worldAfter({ kind: 'ingress.put', domain: 'apps.test' }, deploy(), route({}), {
    ...deploy(),
    stack: 'web',
  });
  expect(outcomeOf(world.ask(rename, bob))).toBe('ok');
  world.do(route({ host: 'web-rose.apps.test', path: '/api' }, 'web'));
  expect(world.ask(rename, bob)).toMatchObject({ codedDetail: { code: 'teams.address-taken' } });
});
