import { expect, it, vi } from 'vitest';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { HealthProblem } from '../../../../protocol/schemas/health/health-problem.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { onHost } from '../../inspection/jobs/job-scenario.ts';
import { composeWith, onShop, url } from '../../stacks/deploys/git-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { cutPower } from '../../storage/standbys/scenario.ts';
import { data } from '../../storage/volumes/scenario.ts';
import { messagesOn } from '../expiry/expiry-scenario.ts';
import { alertsAre, kindsOn, MINUTE_MS, notifiedKinds } from '../notifications/alert-scenario.ts';
import { admin, listFor } from './list-problems.ts';

const member = (role: 'developer' | 'guest', team = 'red'): Actor => ({
  id: 'ann',
  role: 'member',
  teams: [{ team, role }],
});

const outline = (problems: readonly HealthProblem[]) =>
  problems.map(({ kind, effects }) => [kind, ...effects.map((each) => each.kind)].join(' '));

/** Adds a channel, and returns the bodies that it gets. */
async function addChannel(mesh: MemoryMesh): Promise<string[]> {
  const bodies: string[] = [];
  await notifiedKinds(mesh);
  mesh.postWebhook = async (_url, body) => void bodies.push(body);
  return bodies;
}

async function giveToRed(mesh: MemoryMesh): Promise<void> {
  await mesh.addTeam('red');
  await mesh.run(1, { kind: 'owner.set', type: 'stack', from: null, name: 'team', team: 'red' });
}

it('lists a lost host and its effects as one problem, with one start time on all members and after a restart', () =>
  onMesh({ hosts: 4 }, async (mesh) => {
    await giveToRed(mesh);
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data], ...onHost(4) }));
    expect(await listFor(mesh)).toEqual([]);
    cutPower(mesh, mesh.host(4));
    await mesh.advance(2 * MINUTE_MS);
    const listed = await listFor(mesh);
    expect(outline(listed)).toEqual(['host.lost app.down volume.unavailable']);
    expect(outline(await listFor(mesh, member('developer')))).toEqual(['volume.unavailable app.down']);
    const [ofTeam] = await listFor(mesh, member('developer'));
    expect(listed[0]?.effects.find(({ id }) => id === ofTeam?.id)?.severity).toBe(ofTeam?.severity);
    expect(await listFor(mesh, member('developer', 'blue'))).toEqual([]);
    expect(await mesh.host(2).platform.metrics()).toContain(
      'shoal_problems{kind="app.down",severity="critical",stack="team",app="db",host="h4"} 1',
    );
    const steward = mesh.stewardOf('notifications');
    await mesh.stopAgent(steward);
    await mesh.restart(steward);
    await mesh.advance(MINUTE_MS);
    const [later] = await listFor(mesh, admin, steward);
    expect([later?.id, later?.since]).toEqual([listed[0]?.id, listed[0]?.since]);
  }));

it('does not say that a host may be serving, if it loses power before that alert is sent', () =>
  onMesh({ hosts: 3 }, async (mesh) => {
    const notified = await notifiedKinds(mesh);
    const host = mesh.host((mesh.stewardOf('notifications') % 3) + 1);
    mesh.kill(host.number);
    await alertsAre(mesh, ['host.agent-down'], MINUTE_MS);
    await mesh.advance(25_000);
    cutPower(mesh, host);
    await mesh.advance(3 * MINUTE_MS);
    expect([...notified]).toEqual(['host.lost']);
  }));

it('lists a failed push with the end of its build log, through a change of settings, until a push works', () =>
  onShop(async ({ mesh, ...shop }) => {
    await shop.connect({ url, set: { PASSWORD: 'Hunter-22' } });
    const bodies = await addChannel(mesh);
    mesh.buildSteps = async ({ onLog }) => {
      onLog('cannot sign in with Hunter-22\n');
      throw new ShoalError('conflict', verbatim('exit code 1'));
    };
    for (const code of ['a', 'b']) await shop.push({ 'web/code': code });
    await mesh.advance(20_000);
    const listed = await listFor(mesh);
    expect(outline(listed)).toEqual(['deploy.failed']);
    for (const text of [listed[0]?.evidence?.detail, bodies.join()])
      expect(text).toMatch(/sign in with \$\{PASSWORD\}/);
    expect(bodies.flatMap((body) => JSON.parse(body).incidents)).toHaveLength(2);
    mesh.buildSteps = async () => {};
    await shop.connect({ set: { OTHER: '1' } });
    expect(kindsOn(mesh)).toEqual(['deploy.failed']);
    // The files are now those that run.
    await shop.push({ 'web/code': 'web' });
    await alertsAre(mesh, [], 5_000);
  }));

it('sends one message for a push that runs out of memory and is rolled back', () =>
  onShop(async ({ mesh, ...shop }) => {
    await shop.connect();
    const bodies = await addChannel(mesh);
    await shop.push(composeWith({ api: { environment: { V: '2' } } }));
    await mesh.advance(15_000);
    for (const { engine } of mesh.hosts)
      for (const { engineId, labels } of engine.containers)
        if (labels[labelKeys.app] === 'api') engine.exit(engineId, 137, { isOomKilled: true });
    await mesh.advance(4 * MINUTE_MS);
    expect(await listFor(mesh)).toMatchObject([
      { detail: expect.stringContaining('rolled back'), evidence: { detail: expect.stringContaining('memory') } },
    ]);
    expect(bodies).toEqual([expect.stringMatching(/rolled back.*memory/)]);
  }));

it('shows the output of a failed run to developers, without its secrets, and not to guests', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await giveToRed(mesh);
    const spec = {
      env: { API_TOKEN: 'hunter-22' },
      command: ['sh', '-c', 'echo refused hunter-22 at db://u:other@db; exit 3'],
    };
    await deployed(mesh, 1, { ...deployOf('tick', 1, spec), mode: 'cron', schedule: '* * * * *' });
    await alertsAre(mesh, ['job.failed'], 5 * MINUTE_MS);
    const [shown, hidden] = [await listFor(mesh, member('developer')), await listFor(mesh, member('guest'))];
    expect(shown[0]?.evidence?.detail).toMatch(/refused \$\{API_TOKEN\} at db:\/\/\[removed\]@db/);
    expect(hidden).toMatchObject([{ detail: shown[0]?.detail, next: shown[0]?.next }]);
    expect(JSON.stringify(hidden)).not.toContain('refused');
  }));

it('sends one message for a cron job that keeps failing, and one when it works again', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const messages = await messagesOn(mesh);
    const schedule = (command: string) =>
      deployed(mesh, 1, {
        ...deployOf('tick', 1, { command: ['sh', '-c', command] }),
        mode: 'cron',
        schedule: '* * * * *',
      });
    await schedule('exit 3');
    await mesh.advance(15 * MINUTE_MS);
    expect(messages).toEqual(['firing job.failed']);
    await schedule('exit 0');
    await mesh.advance(5 * MINUTE_MS);
    expect(messages).toEqual(['firing job.failed', 'resolved job.failed']);
  }));

it.each(['first', 'later'])('shows no secret that only a failed %s deploy had', (which) =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const command = 'echo refused hunter-22; exit 3';
    const shop = stackOn(mesh);
    if (which === 'later') {
      await deployed(mesh, 1, deployOf('web', 1));
      await shop.up({ web: '' });
    }
    await mesh.finished(
      1,
      await begin(mesh, 1, deployOf('web', 1, { env: { API_TOKEN: 'hunter-22' }, command: ['sh', '-c', command] })),
      5 * MINUTE_MS,
    );
    await shop.up({ web: `environment: { API_TOKEN: hunter-22 }, command: [sh, -c, "${command}"]` }).catch(() => {});
    const listed = (await listFor(mesh)).filter(({ kind }) => kind === 'deploy.failed');
    expect(listed.map(({ subject }) => subject).sort()).toEqual(['shop', 'team/web']);
    expect(listed.filter((each) => JSON.stringify(each).includes('hunter')).map(({ subject }) => subject)).toEqual([]);
    for (const { evidence } of listed) expect(evidence?.detail).toMatch(/refused \$\{API_TOKEN\}/);
  }),
);

it.each([
  ['first', 'crashes', /refused \$\{WORD\}/],
  ['first', 'cannot start', /exec: "\$\{WORD\}": not found/],
  ['later', 'crashes', /refused \$\{WORD\}/],
  ['later', 'cannot start', /exec: "\$\{WORD\}": not found/],
])('shows why the app of a %s deploy with variables %s, without their values', (which, fault, shown) =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const shop = stackOn(mesh);
    if (which === 'later') await shop.up({ web: '' });
    const refusal = new ShoalError('create-failed', verbatim('exec: "hunter-22": not found'));
    if (fault === 'cannot start') vi.spyOn(mesh.host(1).engine, 'start').mockRejectedValue(refusal);
    const web = '{ image: "test:1", restart: always, command: [sh, -c, "echo refused $WORD; exit 3"] }';
    const files = { 'compose.yaml': `services: { web: ${web} }`, '.env': 'WORD=hunter-22' };
    await mesh.finished(1, await begin(mesh, 1, await shop.commandOf({}, { compose: { files } })), 5 * MINUTE_MS);
    const listed = await listFor(mesh);
    expect(listed).toMatchObject([{ kind: 'deploy.failed', evidence: { detail: expect.stringMatching(shown) } }]);
    expect(JSON.stringify(listed)).not.toContain('hunter');
    const ofGuest = await listFor(mesh, { id: 'gus', role: 'guest' });
    expect(ofGuest[0]?.evidence?.detail).toContain('(hidden)');
  }),
);

async function withRoute(mesh: MemoryMesh): Promise<string> {
  await deployed(mesh, 1, deployOf('web', 1, { volumes: [data] }));
  const route = { kind: 'route.put', stack: 'team', app: 'web', host: 'shop.test', targetPort: 80 } as const;
  return ((await mesh.run(1, route)).body as RouteRecord).id;
}

it('alerts within a minute when a deploy fails the few visitors of a quiet site', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const [id, notified, { proxy }] = [await withRoute(mesh), await notifiedKinds(mesh), mesh.host(1)];
    mesh.prober.probe = async () => ({ isHealthy: false, detail: verbatim('migrating') });
    await begin(
      mesh,
      1,
      deployOf('web', 1, { volumes: [data], health: { tcp: { port: 80 }, startPeriodMs: 4 * MINUTE_MS } }),
    );
    await mesh.advance(MINUTE_MS);
    expect([[...notified], await listFor(mesh)]).toMatchObject([[], [{ kind: 'app.down', severity: 'info' }]]);
    mesh.clock.every(10_000, () => proxy.serve(id, { requests: 1, errors: 1, latencyMs: 1, reason: 'no-replica' }));
    await mesh.advance(10_000);
    await mesh.until('the alert', () => notified.has('route.failing'), MINUTE_MS);
    expect(await listFor(mesh)).toMatchObject([{ kind: 'app.down', severity: 'critical' }]);
  }));

it('alerts within a minute when a share of the requests keeps failing, but not for a burst', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const [id, notified] = [await withRoute(mesh), await notifiedKinds(mesh)];
    let errors = 0;
    mesh.clock.every(1_000, () => mesh.host(1).proxy.serve(id, { requests: 10, errors, latencyMs: 1 }));
    for (const [count, durationMs] of [
      [0, MINUTE_MS],
      [4, 15_000],
      [0, 3 * MINUTE_MS],
    ] as const) {
      errors = count;
      await mesh.advance(durationMs);
    }
    expect([...notified]).toEqual([]);
    errors = 2;
    await mesh.until('the alert', () => notified.has('route.errors'), MINUTE_MS);
    expect(mesh.host(1).platform.stacks.list()).toMatchObject([{ health: 'degraded' }]);
  }));
