import { text } from 'node:stream/consumers';
import { expect, it, vi } from 'vitest';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { approvalRecords, grantRecords } from '../../../../agent/tenancy/teams/records.ts';
import { appRecords, versionRecords } from '../../../../agent/workloads/apps/records.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { Privilege } from '../../../../protocol/tenancy/team-values.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { restoresOf } from '../../data/backups/restore/scenario.ts';
import { context, withDatabase } from '../../data/databases/scenario.ts';
import { runOldProject } from '../../fleet/adoption/scenario.ts';
import { deployOf, onMesh, settledAt } from '../../framework/agent-scenario.ts';

const RULE = 'traefik.http.routers.site.rule';
const labels = { [RULE]: 'Host(`shop.example.com`)' };
const image = 'test:1';

/** The images of the simulated engines belong to no team. */
const approving = (...needs: string[]) => ({
  ...context,
  actor: { ...context.actor, approvedNeeds: ['image=test', 'image=postgres', ...needs] },
});

async function deployed(mesh: MemoryMesh, via: number, command: Command, ...needs: string[]): Promise<void> {
  const { operationId = '' } = await mesh.run(via, command, approving(...needs));
  expect((await mesh.finished(via, operationId)).problem).toBeUndefined();
}

async function giveToRed(mesh: MemoryMesh, name = 'team'): Promise<void> {
  await mesh.run(1, { kind: 'team.put', team: 'red' });
  await mesh.run(1, { kind: 'owner.set', type: 'stack', name, team: 'red', from: null }, approving());
  await mesh.advance(500);
}

async function grant(mesh: MemoryMesh, ...privileges: Privilege[]): Promise<void> {
  await mesh.run(1, { kind: 'grant.set', team: 'red', cluster: 'default', privileges });
  await mesh.advance(500);
}

const asRed = (play: (mesh: MemoryMesh) => Promise<void>) =>
  onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    await giveToRed(mesh);
    await play(mesh);
  });

const containersOf = (mesh: MemoryMesh) => mesh.hosts.flatMap(({ engine }) => engine.containers);
const rulesOf = (mesh: MemoryMesh) => containersOf(mesh).flatMap((container) => container.labels[RULE] || []);

async function removeContainers(mesh: MemoryMesh): Promise<void> {
  for (const { engine } of mesh.hosts)
    for (const { engineId } of engine.containers) await mesh.settle(engine.remove(engineId, context.signal));
}

/** Changes a stored version as no command would, like a fault in the steward's check. */
async function forge(mesh: MemoryMesh, change: Partial<VersionSpec>): Promise<void> {
  const { catalog } = mesh.host(mesh.stewardOf(appRecords.key('team', 'web'))).services;
  const key = versionRecords.key('team', 'web', 1);
  const version = catalogViewOf(catalog).get(key);
  const value = version && { ...version, spec: { ...version.spec, ...change } };
  await mesh.settle(catalog.commit(catalog.draft([{ key, value }])));
  await mesh.advance(500);
}

const messagesOf = (mesh: MemoryMesh, kind: string) =>
  mesh
    .host(1)
    .platform.events()
    .flatMap((event) => (event.kind === kind ? event.message : []));

it.each(['replicated', 'job'] as const)("a team's labels do not reach Docker, and an event says so (%s)", (mode) =>
  asRed(async (mesh) => {
    await deployed(mesh, 1, { ...deployOf('web', 1, { labels: { ...labels, tier: 'front' } }), mode });
    await mesh.advance(2_000);
    expect(containersOf(mesh)).toMatchObject([{ labels: { tier: 'front', 'traefik.enable': 'false' } }]);
    expect(rulesOf(mesh)).toEqual([]);
    expect(messagesOf(mesh, 'container.settings-withheld')).toEqual([expect.stringContaining(RULE)]);
  }),
);

it('a deploy warns of such labels, unless the team has the grant', () =>
  asRed(async (mesh) => {
    const warningsOf = async () =>
      (await mesh.settle(mesh.host(1).platform.plan(deployOf('web', 1, { labels }), approving()))).warnings ?? [];
    expect(await warningsOf()).toMatchObject([{ detail: expect.stringContaining(RULE) }]);
    await grant(mesh, 'host-access');
    expect(await warningsOf()).toEqual([]);
  }));

it("the labels of the images of a replica's containers have no effect", () =>
  asRed(async (mesh) => {
    for (const { engine } of mesh.hosts) engine.imageSettings.set(image, { labels });
    const initContainers = [{ name: 'first', image, command: ['sh', '-c', 'exit 0'] }];
    await deployed(mesh, 1, deployOf('web', 1, { initContainers, sidecars: [{ name: 'tail', image }] }));
    expect([containersOf(mesh).length, rulesOf(mesh)]).toEqual([4, []]);
  }));

it('an adopted app of a team stays behind its old proxy, and gets no other name from it', () =>
  onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    await mesh.run(1, { kind: 'stack.put', stack: 'shop' });
    const old = await runOldProject(mesh, mesh.host(2));
    const sharedNetworks = [{ app: 'db', networks: [], labels: {}, programSettings: { labels, env: {} } }];
    await old.adopt(`labels: { ${RULE}: "${labels[RULE]}" }`, { sharedNetworks });
    await giveToRed(mesh, 'shop');
    const spec = catalogViewOf(mesh.host(1).services.catalog).get(versionRecords.key('shop', 'db', 1))?.spec;
    const changed = { ...spec, labels: { [RULE]: 'Host(`other.example.com`)' } };
    await deployed(mesh, 1, { ...deployOf('db', 1), stack: 'shop', spec: { image, ...changed } });
    await mesh.advance(20_000);
    expect(rulesOf(mesh)).toEqual([labels[RULE]]);
  }));

it('an app heals with its access and its labels after a revocation, on a host that never got the grant', () =>
  asRed(async (mesh) => {
    const behind = mesh.host((mesh.stewardOf(appRecords.key('team', 'web')) % 3) + 1);
    const { catalog } = behind.services;
    const list = catalog.list.bind(catalog);
    vi.spyOn(catalog, 'list').mockImplementation((prefix) =>
      prefix === grantRecords.prefix('red') ? [] : list(prefix),
    );
    await grant(mesh, 'host-access');
    const constraints = [{ label: 'host', op: '==' as const, values: [behind.name] }];
    const deploy = deployOf('web', 1, { pid: 'host', labels, constraints });
    await deployed(mesh, mesh.stewardOf(appRecords.key('team', 'web')), deploy);
    await grant(mesh);
    await removeContainers(mesh);
    await settledAt(mesh, 'web', 1);
    expect(rulesOf(mesh)).toEqual([labels[RULE]]);
  }));

it('an approved need runs, and heals after the approval has ended', () =>
  asRed(async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1, { pid: 'host', labels }), 'pid=host');
    const { catalog } = mesh.host(1).services;
    const ended = catalog.list(approvalRecords.prefix()).map(({ key }) => ({ key, value: undefined }));
    await mesh.settle(catalog.commit(catalog.draft(ended)));
    await mesh.advance(500);
    await removeContainers(mesh);
    await settledAt(mesh, 'web', 1);
    expect([ended.length, rulesOf(mesh)]).toEqual([2, []]);
  }));

it.each<[string, Partial<VersionSpec>]>([
  ['host access', { pid: 'host' }],
  ["a sidecar's host access", { sidecars: [{ name: 'tail', image, privileged: true }] }],
  ['a limit above the ceiling', { pidsLimit: 1_000_000 }],
])('the host refuses %s that no steward has allowed', (_what, change) =>
  asRed(async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1));
    await forge(mesh, change);
    await removeContainers(mesh);
    await mesh.advance(30_000);
    expect(containersOf(mesh)).toEqual([]);
    expect(messagesOf(mesh, 'container.failed')).toContainEqual(expect.stringContaining('team red may not use'));
    await grant(mesh, 'host-access');
    await settledAt(mesh, 'web', 1, mesh.hosts, 900_000);
  }),
);

it(
  'a replay does not get the runtime of its backup after the grant was revoked',
  withDatabase(async (db, mesh) => {
    const spec = catalogViewOf(mesh.host(1).services.catalog).get(versionRecords.key('team', 'db', 1))?.spec;
    const deployWith = (change: Partial<VersionSpec>) =>
      deployed(mesh, 1, { ...deployOf('db', 1), spec: { image, ...spec, ...change } });
    const team = restoresOf(mesh, 'team');
    await giveToRed(mesh);
    await grant(mesh, 'host-access');
    await deployWith({ runtime: 'other' });
    await mesh.until(
      'the log is archived',
      () => db.record?.recovery?.ranges.some(({ toAt }) => !toAt) === true,
      120_000,
    );
    await team.backUp();
    db.servers[0]?.files.set('rows', 'one');
    await mesh.advance(3_000);
    const at = new Date(mesh.clock.nowMs() - 1_500).toISOString();
    await deployWith({});
    await grant(mesh);
    expect(await team.problemOf(await team.start({ only: ['team/db-data-1'], at }))).toContain('team red may not use');
  }),
);

it(
  "forwards a database's own port to its address, and other ports to its loopback, from every member",
  withDatabase(async (_db, mesh) => {
    const caller = { actor: context.actor, source: undefined, targetName: 'team/db/0' };
    for (const { platform } of mesh.hosts) {
      const wayTo = (port: number) => mesh.settle(platform.portForwards.connect(caller, port).then(text));
      expect([await wayTo(5432), await wayTo(8008)]).toEqual(['address', 'loopback']);
    }
  }),
);
