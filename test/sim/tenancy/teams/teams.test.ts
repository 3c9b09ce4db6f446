import { createHash } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import { idOfHash } from '../../../../agent/foundation/access/core/token-actor.ts';
import { ownerRecords } from '../../../../agent/foundation/access/records.ts';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { anonymous, mayPull } from '../../../../agent/images/registry/core/image-access.ts';
import { appRecords, quotaRecords } from '../../../../agent/workloads/apps/records.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { StackDocument } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { createMeshRobot } from '../../../framework/mesh-robot.ts';
import { deployed, deployOf, keptBy, onEngines, onMesh, settledAt } from '../../framework/agent-scenario.ts';
import { asAdmin, push, putUpstream, testImage } from '../../images/registry/image-scenario.ts';
import { data } from '../../storage/volumes/scenario.ts';

const { signal } = new AbortController();
const as = (id: string, role: 'admin' | 'developer', ...teams: string[]): { actor: Actor; signal: AbortSignal } => ({
  actor: { id, role: 'member', teams: teams.map((team) => ({ team, role })) },
  signal,
});
const [ann, bob, eve] = [as('ann', 'admin', 'red'), as('bob', 'developer', 'red'), as('eve', 'developer', 'blue')];
const stack = (name: string): Command => ({ kind: 'stack.put', stack: name });
const owners = (mesh: MemoryMesh, name: string) => [
  ...new Set(mesh.hosts.map(({ platform }) => platform.access.ownerOf('stack', name))),
];
const refused = (result: Promise<unknown>, code: string) => expect(result).rejects.toMatchObject({ code });

const scenario = (play: (mesh: MemoryMesh) => Promise<void>) => () =>
  onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    for (const team of ['red', 'blue']) await mesh.addTeam(team);
    const hash = (text: string) => createHash('sha256').update(text).digest('hex');
    await mesh.run(1, { kind: 'invitation.create', team: 'red', teamRole: 'developer', secretHash: hash('link') });
    await mesh.run(1, {
      kind: 'invitation.accept',
      invitation: idOfHash(hash('link')),
      user: 'bob',
      passwordHash: 'unused',
      secretHash: hash('session'),
    });
    await mesh.advance(500);
    await play(mesh);
  });

async function succeeds(mesh: MemoryMesh, command: Command, sender: typeof bob): Promise<void> {
  const { operationId = '' } = await mesh.run(1, command, sender);
  const { state, problem } = await mesh.finished(1, operationId);
  expect(state, problem?.detail).toBe('succeeded');
}

it(
  'a deploy claims a free stack, its dry run does not, and a used name is never claimed',
  scenario(async (mesh) => {
    const deploy = { ...deployOf('web', 1), stack: 'shop' };
    expect(await mesh.settle(mesh.host(1).platform.plan(deploy, bob))).toMatchObject({ fits: true });
    expect(owners(mesh, 'shop')).toEqual([undefined]);
    await succeeds(mesh, deploy, bob);
    await refused(mesh.run(1, deploy, eve), 'not-found');

    const { actor } = as('max', 'developer', 'red', 'blue');
    await refused(mesh.run(1, stack('old'), { actor }), 'invalid-request');
    await refused(mesh.run(1, stack('old'), { actor: { ...eve.actor, chosenTeam: 'red' } }), 'forbidden');
    await mesh.run(1, stack('old'), { actor: { ...actor, chosenTeam: 'red' } });
    await mesh.run(1, { kind: 'owner.delete', type: 'stack', name: 'old' });
    for (const name of ['old', 'team']) {
      expect(await keptBy(mesh, 1, name)).toBeUndefined();
      await refused(mesh.run(1, stack(name), eve), 'not-found');
    }
  }),
);

it(
  'one of two concurrent claims or transfers wins',
  scenario(async (mesh) => {
    const race = async (...results: Promise<unknown>[]) =>
      (
        await mesh.settle(
          Promise.all(
            results.map((result) =>
              result.then(
                () => 'ok',
                ({ code }) => code,
              ),
            ),
          ),
        )
      ).sort();
    expect(await race(mesh.begin(1, stack('new'), bob), mesh.begin(2, stack('new'), eve))).toEqual(['conflict', 'ok']);
    const to = (team: string): Command => ({ kind: 'owner.set', type: 'stack', name: 'team', team, from: null });
    expect(await race(mesh.begin(1, to('red')), mesh.begin(2, to('blue')))).toEqual(['conflict', 'ok']);
  }),
);

it(
  "after a partition, the older claim wins, and a member's removal wins over a new role",
  scenario(async (mesh) => {
    mesh.partition([1], [2, 3]);
    await mesh.advance(30_000);
    await mesh.run(1, stack('shop'), bob);
    await mesh.run(1, stack('infra'));
    await mesh.run(1, { kind: 'membership.delete', team: 'red', user: 'bob' });
    await mesh.advance(1_000);
    for (const name of ['shop', 'infra']) await mesh.run(2, stack(name), eve);
    await mesh.run(2, { kind: 'git-stack.put', stack: 'shop', settings: { url: 'https://git.test/eve.git' } }, eve);
    await mesh.run(2, { kind: 'membership.put', team: 'red', user: 'bob', role: 'admin' });
    mesh.heal();
    await mesh.advance(60_000);
    expect([owners(mesh, 'shop'), owners(mesh, 'infra')]).toEqual([['red'], [undefined]]);
    expect(mesh.host(1).platform.stacks.get('shop')?.item.git, 'the repository of the other team').toBeUndefined();
    expect(mesh.hosts.flatMap(({ platform }) => platform.access.teamsOf('bob'))).toEqual([]);
  }),
);

it(
  'a name that a stack acquires on the other side of a partition follows its transfer',
  scenario(async (mesh) => {
    await mesh.run(1, stack('shop'), bob);
    await mesh.advance(2_000);
    mesh.partition([1], [2, 3]);
    await mesh.advance(30_000);
    await mesh.run(2, { kind: 'owner.set', type: 'stack', name: 'shop', team: 'blue', from: 'red' });
    await mesh.run(1, { kind: 'owner.claim', type: 'namespace', name: 'shop', team: 'red' }, bob);
    await mesh.run(1, { kind: 'network.create', network: 'shop--back' }, bob);
    mesh.heal();
    await mesh.advance(60_000);
    const { access } = mesh.host(1).platform;
    expect([access.ownerOf('namespace', 'shop'), access.ownerOf('network', 'shop--back')]).toEqual(['blue', 'blue']);
  }),
);

it(
  'a private cluster gets a host only by approval, and that host then runs nothing else',
  scenario(async (mesh) => {
    const cluster = 'vault';
    const host = { cluster, hostId: mesh.host(3).id };
    const own = { ...deployOf('db', 2), stack: 'red', cluster };
    const { replicas: _count, ...everywhere } = deployOf('probe', 1);
    await deployed(mesh, 1, { ...everywhere, mode: 'global' });
    await refused(mesh.run(1, { kind: 'cluster.put', cluster, selector: [] }, bob), 'forbidden');
    await mesh.run(1, { kind: 'cluster.put', cluster, selector: [] }, ann);
    await refused(
      mesh.run(1, { kind: 'cluster.put', cluster, selector: [{ label: 'host', op: '==', values: ['h3'] }] }, ann),
      'invalid-request',
    );
    await mesh.run(1, { kind: 'cluster.request-host', ...host }, ann);
    await refused(mesh.run(1, { kind: 'cluster.add-host', ...host }, ann), 'forbidden');
    expect(await mesh.settle(mesh.host(1).platform.plan(own, bob))).toMatchObject({ fits: false });

    await mesh.run(1, { kind: 'cluster.add-host', ...host });
    await settledAt(mesh, 'probe', 2);
    await succeeds(mesh, own, bob);
    await succeeds(mesh, { ...deployOf('web', 3), stack: 'blue' }, eve);
    expect(['db', 'web', 'probe'].map((app) => onEngines(mesh, app, [mesh.host(3)]).length)).toEqual([2, 0, 0]);
    await refused(mesh.run(1, { kind: 'cluster.remove-host', ...host }, ann), 'conflict');
    await mesh.advance(2_000);
    const [refusal] = mesh.host(1).platform.events({ kind: 'cluster.remove-host-refused' });
    expect(refusal?.message).toMatch(/^Refused the command cluster.remove-host: /);

    const adopt: Command = { kind: 'volume.create', stack: 'red', volume: 'data', hostId: host.hostId, adopt: 'old' };
    const grant = (name: string) =>
      mesh.run(1, { kind: 'grant.set', team: 'red', cluster: name, privileges: ['adopt-volumes'] });
    await grant('default');
    await refused(mesh.run(1, adopt, bob), 'forbidden');
    await grant(cluster);
    await mesh.run(1, adopt, bob);
  }),
);

it(
  "a database with Docker Hub's image needs no approval, from a developer or from a mesh admin",
  scenario(async (mesh) => {
    putUpstream(mesh, testImage('postgres', 100), 'library/postgres', '17', 'https://registry-1.docker.io');
    const { databases } = mesh.host(1).platform;
    const admin = { actor: { id: 'root', role: 'admin' }, signal } as const;
    // `addTeam` has offered all images without a namespace to every team.
    await mesh.run(1, { kind: 'namespace.put', namespace: 'default', isPublic: false });
    await mesh.run(1, stack('shop'), bob);
    for (const [name, sender] of Object.entries({ one: bob, two: admin })) {
      const created = databases.create('shop', { name, engine: 'postgres', version: '17' }, sender);
      expect(await mesh.settle(created)).toHaveProperty('operationId');
    }
  }),
);

it(
  "a developer's stack claims its name and networks, and stops when the developer leaves the team",
  scenario(async (mesh) => {
    putUpstream(mesh, testImage('db', 100), 'library/db', '1');
    const { platform } = mesh.host(1);
    const spec = { image: 'registry.test/library/db:1', networks: [{ name: 'shop-back' }] };
    const document: StackDocument = {
      networks: [{ name: 'shop-back' }],
      apps: [{ name: 'web', replicas: 0, spec, ports: [{ published: 80, target: 80, protocol: 'tcp' }] }],
    };
    const up = () => mesh.settle(platform.stacks.deployCommand('shop', { document }, bob));
    await succeeds(mesh, await up(), bob);
    expect(platform.access.ownedBy('red', 'network')).toEqual(['shop-back']);
    expect(platform.ingress.routes({ stack: 'shop' })).toMatchObject([{ protocol: 'tcp' }]);
    await succeeds(mesh, { kind: 'stack.delete', stack: 'shop' }, bob);
    expect(platform.stacks.get('shop')).toBeUndefined();

    await mesh.run(1, { kind: 'membership.delete', team: 'red', user: 'bob' });
    await mesh.advance(500);
    const { operationId = '' } = await mesh.run(1, await up(), bob);
    expect(await mesh.finished(1, operationId)).toMatchObject({
      state: 'failed',
      problem: { detail: expect.stringContaining('may no longer deploy') },
    });
  }),
);

it(
  'a host checks a granted path at every start, also after the grant is revoked and the agent restarts',
  scenario(async (mesh) => {
    const [path, where] = ['path:/srv/a', { team: 'red', cluster: 'default' }] as const;
    const deploy = (spec: Parameters<typeof deployOf>[2]) => ({ ...deployOf('web', 1, spec), stack: 'red' });
    await mesh.run(1, { kind: 'grant.set', ...where, privileges: [path] });
    await refused(mesh.run(1, deploy({ env: { NVIDIA_VISIBLE_DEVICES: 'all' } }), bob), 'forbidden');
    await succeeds(mesh, deploy({ binds: ['/srv/a:/a:ro'] }), bob);
    await mesh.run(1, { kind: 'grant.set', ...where, privileges: [] });
    for (const { machine, number } of mesh.hosts) {
      machine.grantProblems.set(path, msg('grants.is-link', { path: '/srv/a' }));
      mesh.kill(number);
      await mesh.restart(number);
    }
    for (const { engine } of mesh.hosts) for (const { engineId } of engine.containers) engine.exit(engineId, 1);
    await mesh.advance(20_000);
    expect(onEngines(mesh, 'web')).toEqual([]);
    for (const { machine } of mesh.hosts) machine.grantProblems.clear();
    await settledAt(mesh, 'web', 1, mesh.hosts, 600_000);

    const uses = () => mesh.host(1).platform.grantUses({ ...where, privileges: [path] });
    expect(uses()).toMatchObject([{ name: 'web' }]);
    for (const { stop } of uses()) await deployed(mesh, 1, stop);
    expect([uses(), onEngines(mesh, 'web')]).toEqual([[], []]);
  }),
);

it(
  "a team's app gets only the GPUs that it requests",
  scenario(async (mesh) => {
    const deploy = (spec = {}) => succeeds(mesh, { ...deployOf('web', 1, spec), stack: 'red' }, bob);
    const variables = () =>
      mesh.hosts.flatMap(({ engine }) =>
        engine.containers.map(({ engineId }) => engine.startedWith(engineId).env.NVIDIA_VISIBLE_DEVICES),
      );
    const grant = { kind: 'grant.set', team: 'red', cluster: 'default' } as const;
    await deploy();
    expect(variables()).toEqual(['void']);
    await mesh.run(1, { ...grant, privileges: ['gpus'] });
    for (const { id: hostId } of mesh.hosts) await mesh.run(1, { kind: 'host.set', hostId, labels: { gpus: '1' } });
    await mesh.advance(1_000);
    await deploy({ gpus: 'all' });
    await settledAt(mesh, 'web', 1);
    expect(variables()).toEqual([undefined]);
  }),
);

it.each(['replicated', 'job'] as const)("a host that lacks the stack's owner record still hides GPUs (%s)", (mode) =>
  scenario(async (mesh) => {
    await mesh.run(1, stack('red'), bob);
    await mesh.advance(500);
    const steward = mesh.stewardOf(appRecords.key('red', 'web'));
    const behind = mesh.host((steward % 3) + 1);
    const { catalog } = behind.services;
    const get = catalog.get.bind(catalog);
    vi.spyOn(catalog, 'get').mockImplementation((key) => (ownerRecords.owns(key) ? undefined : get(key)));
    const deploy = deployOf('web', 1, { constraints: [{ label: 'host', op: '==', values: [`h${behind.number}`] }] });
    await deployed(mesh, steward, { ...deploy, stack: 'red', mode });
    const started = mesh.hosts.flatMap(({ engine }) =>
      engine.containers.map(({ engineId }) => engine.startedWith(engineId)),
    );
    expect(new Set(started.map(({ env }) => env.NVIDIA_VISIBLE_DEVICES))).toEqual(new Set(['void']));
  })(),
);

it(
  "a mesh admin's first push leaves the namespace of a team's stack to that team",
  scenario(async (mesh) => {
    const { platform, services } = mesh.host(1);
    await mesh.run(1, stack('shop'), bob);
    const client = { token: await createMeshRobot(mesh, 'admin', 'admin'), address: '127.0.0.1', isMirrored: false };
    for (const name of ['shop', 'base'])
      await mesh.settle(services.registry.authorize(client, 'image.push', `${name}/tool`));
    expect(['shop', 'base'].map((name) => platform.access.ownerOf('namespace', name))).toEqual(['red', undefined]);
  }),
);

it(
  'a later team gets no replication target, public namespace or join token of a deleted one',
  scenario(async (mesh) => {
    const { platform, services } = mesh.host(1);
    const target = { url: 'https://target.test', targetRepository: 'copy' };
    await mesh.run(1, await mesh.settle(platform.replications.prepare('red/app', target, asAdmin.actor, signal)));
    await mesh.run(1, { kind: 'namespace.put', namespace: 'red', isPublic: true }, ann);
    await mesh.run(1, { kind: 'cluster.put', cluster: 'lab', selector: [] }, ann);
    await mesh.run(1, { kind: 'grant.set', team: 'red', cluster: 'lab', privileges: ['own-hosts'] });
    const token = { expiresInMs: 3_600_000, maxUses: 1, worker: true, team: 'red', cluster: 'lab' } as const;
    await mesh.run(1, { kind: 'token.create', ...token }, ann);
    await mesh.run(1, { kind: 'cluster.delete', cluster: 'lab' });
    await mesh.advance(1_000);
    await mesh.run(1, { kind: 'team.delete', team: 'red' });
    await mesh.run(1, { kind: 'team.put', team: 'red' });
    expect(platform.access.ownerOf('namespace', 'red')).toBe('red');
    expect(platform.replications.list(() => true)).toEqual([]);
    expect(mayPull(anonymous, 'red/app', catalogViewOf(services.catalog))).toBe(false);
    expect(platform.tokens().filter(({ team }) => team === 'red')).toEqual([]);
  }),
);

it(
  'a later team gets nothing that the other side of a partition has given to a deleted one',
  scenario(async (mesh) => {
    mesh.partition([1], [2, 3]);
    await mesh.advance(30_000);
    await mesh.run(1, { kind: 'team.delete', team: 'blue' });
    await mesh.run(2, { kind: 'membership.put', team: 'blue', user: 'bob', role: 'admin' });
    await mesh.run(2, { kind: 'grant.set', team: 'blue', cluster: 'default', privileges: ['host-access'] });
    await mesh.run(2, { kind: 'quota.set', team: 'blue', containers: 1 });
    await mesh.run(2, { kind: 'egress.set', type: 'team', name: 'blue', allowList: ['192.0.2.0/24'] });
    await mesh.run(2, { kind: 'owner.set', type: 'domain', name: 'shop.test', team: 'blue', from: null });
    await mesh.run(2, stack('shop'), eve);
    mesh.heal();
    await mesh.advance(60_000);
    await expect(mesh.run(1, { kind: 'team.put', team: 'blue' })).rejects.toThrow('still owns stack/shop');
    await mesh.run(1, { kind: 'owner.set', type: 'stack', name: 'shop', team: 'red', from: 'blue' });
    await mesh.run(1, { kind: 'team.put', team: 'blue' });
    const { platform, services } = mesh.host(1);
    const [team] = platform.teams((name) => name === 'blue');
    expect(team).toMatchObject({ members: [], grants: [] });
    expect(team?.allowList).toBeUndefined();
    expect(team?.owned.map(({ name }) => name)).toEqual(['blue', 'blue']);
    expect(services.catalog.keys(quotaRecords.prefix())).toEqual([]);
  }),
);

it(
  'a team is not deleted while it has images in the default namespace',
  scenario(async (mesh) => {
    await mesh.run(1, { kind: 'owner.set', type: 'namespace', name: 'default', team: 'blue', from: null });
    await push(mesh, 1, testImage('app', 100), 'app', '1');
    await mesh.advance(1_000);
    await expect(mesh.run(1, { kind: 'team.delete', team: 'blue' })).rejects.toThrow('namespace/default');
  }),
);

it(
  "no transfer leaves a volume on a host of another team's private cluster",
  scenario(async (mesh) => {
    await mesh.run(1, { kind: 'cluster.put', cluster: 'lab', selector: [] }, ann);
    await mesh.run(1, { kind: 'cluster.add-host', cluster: 'lab', hostId: mesh.host(3).id });
    await mesh.advance(3_000);
    const where = { stack: 'shop', cluster: 'lab' };
    await succeeds(mesh, { ...deployOf('db', 1, { volumes: [data] }), ...where }, ann);
    await succeeds(mesh, { kind: 'app.undeploy', app: 'db', ...where }, ann);
    const transfer = { kind: 'owner.set', team: 'blue', from: 'red', force: true } as const;
    await expect(mesh.run(1, { ...transfer, type: 'cluster', name: 'lab' })).rejects.toThrow('volumes shop/data');
    await expect(mesh.run(1, { ...transfer, type: 'stack', name: 'shop' })).rejects.toThrow('volumes shop/data');
    await mesh.run(1, { kind: 'cluster.remove-host', cluster: 'lab', hostId: mesh.host(3).id });
    await mesh.advance(1_000);
    await mesh.run(1, { ...transfer, type: 'stack', name: 'shop' });
  }),
);
