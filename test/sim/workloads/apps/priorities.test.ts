import { expect, it } from 'vitest';
import { appRecords, stackRecords } from '../../../../agent/workloads/apps/records.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { isAppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { Priority } from '../../../../protocol/workloads/priority.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { lossOf, on } from '../../fleet/whatif/scenario.ts';
import {
  begin,
  deployed,
  deployOf,
  drain,
  MiB,
  onEngines,
  onMesh,
  planOf,
  scaleOf,
  settledAt,
} from '../../framework/agent-scenario.ts';
import { powerOff, reached, runOf, runsOn, starts } from '../../inspection/jobs/job-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';

/** Each host has 1,024 MiB. */
const sized = (app: string, priority: Priority, replicas: number, sizeMiB: number, spec: Partial<VersionSpec> = {}) =>
  deployOf(app, replicas, { memoryBytes: sizeMiB * MiB, ...(priority !== 'normal' && { priority }), ...spec });
const adminOf = (team: string) => ({ id: team, role: 'member', teams: [{ team, role: 'admin' }] }) as const;
const slowToStop = { command: ['sh', '-c', 'trap "" TERM; sleep 100000'], stopGraceMs: 5_000 };
const outcomeOf = async (mesh: MemoryMesh, command: Command) => {
  const operation = await mesh.finished(1, await begin(mesh, 1, command));
  return operation.problem?.code ?? operation.state;
};
const eventsOf = (mesh: MemoryMesh, kind = 'container.displaced', via = 1) =>
  mesh
    .host(via)
    .platform.events({ kind })
    .map(({ message }) => message);
const counts = (mesh: MemoryMesh, ...apps: string[]) => apps.map((app) => onEngines(mesh, app).length);
const isRemoving = (mesh: MemoryMesh) =>
  mesh
    .host(1)
    .platform.containers()
    .some(({ phase }) => phase === 'removing');
const remove = (mesh: MemoryMesh, app: string) => deployed(mesh, 1, { kind: 'app.delete', stack: 'team', app });

it('stops as few replicas as possible, explains it on both sides, and brings them back', () =>
  onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
    await deployed(mesh, 1, sized('small', 'batch', 4, 256, on('h1')));
    await deployed(mesh, 1, sized('large', 'batch', 2, 512, on('h2')));
    mesh.kill(2);
    await mesh.restart(2);
    await mesh.advance(2_000);
    const core = sized('core', 'critical', 1, 512);
    const note = { detail: expect.stringContaining('0 normal and 1 batch on h2') };
    expect(await planOf(mesh, 1, core)).toMatchObject({ fits: true, auctions: [{ notes: [note] }] });
    expect(await outcomeOf(mesh, sized('core', 'critical', 5, 512))).toBe('unplaceable');
    expect(await outcomeOf(mesh, sized('core', 'critical', 1, 512, { image: 'missing:1' }))).toBe('image-not-found');
    expect([counts(mesh, 'small', 'large'), eventsOf(mesh)]).toEqual([[4, 2], []]);

    const operation = await mesh.finished(1, await begin(mesh, 1, { ...core, app: 'api' }));
    expect(isAppOperation(operation) && operation.decisions.at(-1)?.notes).toMatchObject([note]);
    expect(counts(mesh, 'small', 'large', 'api')).toEqual([4, 1, 1]);
    expect(eventsOf(mesh)).toEqual([expect.stringMatching(/^team-large-.* on h2 .* critical replica of team\/api/)]);
    expect(eventsOf(mesh, 'container.displacing')).toEqual([expect.stringMatching(/^team-api-.* team-large-/)]);
    await remove(mesh, 'api');
    await settledAt(mesh, 'large', 2);
  }));

it('lets only a critical replica with a grant displace another team, and names no app to the other side', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    for (const team of ['red', 'blue']) {
      await mesh.addTeam(team);
      await mesh.run(1, { kind: 'stack.put', stack: team }, { actor: adminOf(team) });
    }
    await deployed(mesh, 1, { ...sized('train', 'batch', 2, 512), stack: 'blue' });
    expect(await outcomeOf(mesh, { ...sized('web', 'normal', 1, 512), stack: 'red' })).toBe('unplaceable');
    await deployed(mesh, 1, { ...sized('site', 'normal', 1, 512), stack: 'blue' });

    const core = { ...sized('core', 'critical', 1, 512), stack: 'red' };
    const actor = adminOf('red');
    await expect(mesh.run(1, core, { actor })).rejects.toThrow(/needs the grant critical/);
    await mesh.run(1, { kind: 'grant.set', team: 'red', cluster: 'default', privileges: ['critical'] });
    await mesh.finished(1, (await mesh.run(1, core, { actor })).operationId ?? '');
    expect(counts(mesh, 'train', 'site', 'core')).toEqual([0, 1, 1]);
    const seenBy = (stack: string) =>
      JSON.stringify(mesh.host(1).platform.events({ stack, kind: 'container.displac*' }));
    expect(seenBy('red')).toMatch(/1 replica of other teams/);
    expect(seenBy('red')).not.toMatch(/blue|train/);
    expect(seenBy('blue')).toMatch(/critical replica of another team/);
    expect(seenBy('blue')).not.toMatch(/\bred\b|core/);
  }));

it('does not loop when apps compete for the same room', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await deployed(mesh, 1, sized('batch', 'batch', 1, 1_024));
    await deployed(mesh, 1, sized('normal', 'normal', 1, 1_024));
    const ids = await Promise.all(
      ['a', 'b'].map((app) => mesh.begin(1, sized(app, 'critical', 1, 1_024))).map((each) => mesh.settle(each)),
    );
    const states: string[] = [];
    for (const { operationId = '' } of ids) states.push((await mesh.finished(1, operationId)).state);
    expect(states.sort()).toEqual(['failed', 'succeeded']);
    await mesh.advance(150_000);
    expect([starts(mesh), eventsOf(mesh).length]).toEqual([3, 2]);
    await remove(mesh, counts(mesh, 'a')[0] === 1 ? 'a' : 'b');
    await settledAt(mesh, 'normal', 1, mesh.hosts, 5_000);
  }));

it('displaces nothing for a rollout, and spares local data, stopped replicas and last attempts', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await deployed(mesh, 1, sized('db', 'batch', 1, 128, { volumes: [{ name: 'data', target: '/data' }] }));
    await deployed(mesh, 1, sized('path', 'batch', 1, 128, { binds: ['/srv/data:/data'] }));
    await deployed(mesh, 1, sized('stopped', 'batch', 1, 128));
    const containerId =
      mesh
        .host(1)
        .platform.containers()
        .find(({ app }) => app === 'stopped')?.id ?? expect.unreachable();
    await mesh.run(1, { kind: 'container.power', stack: 'team', app: 'stopped', containerId, action: 'stop' });
    await deployed(mesh, 1, runOf('sleep 1000', { priority: 'batch', memoryBytes: 128 * MiB }));
    await deployed(mesh, 1, sized('core', 'critical', 1, 256));
    await deployed(mesh, 1, sized('filler', 'batch', 1, 256));
    mesh.kill(1);
    await mesh.restart(1);
    await mesh.advance(2_000);
    expect(await outcomeOf(mesh, sized('core', 'critical', 1, 256, { image: 'test:2' }))).toBe('unplaceable');
    expect(await outcomeOf(mesh, sized('large', 'critical', 1, 384))).toBe('unplaceable');
    expect(eventsOf(mesh)).toEqual([]);
    await deployed(mesh, 1, scaleOf('core', 2));
    expect(counts(mesh, 'core', 'filler')).toEqual([2, 0]);
  }));

it('costs a displaced job one attempt, also if the agent restarts, and lets it wait for room', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const spec = { priority: 'batch', memoryBytes: 1_024 * MiB, retries: 1, stopGraceMs: 20_000 } as const;
    // It exits with 0 during its grace period, as if it had obeyed the signal.
    await deployed(mesh, 1, runOf('trap "" TERM; sleep 8', spec));
    const id = await begin(mesh, 1, sized('web', 'normal', 1, 1_024));
    await mesh.until('the stop', () => eventsOf(mesh).length > 0);
    mesh.kill(1);
    await mesh.advance(10_000);
    await mesh.restart(1);
    expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
    await mesh.advance(320_000);
    const attempts = [{ outcome: 'failed', detail: expect.stringMatching(/^Displaced: .* team\/web/) }];
    expect(runsOn(mesh, 1)).toMatchObject([{ state: 'pending', attempts }]);
    await remove(mesh, 'web');
    await reached(mesh, 1, 'running');
    expect(await outcomeOf(mesh, sized('core', 'critical', 1, 1_024))).toBe('unplaceable');
    expect(await reached(mesh, 1)).toMatchObject({ state: 'succeeded', attempts: { length: 2 } });
    expect(starts(mesh)).toBe(3);
  }));

it.each(['steward', 'host'])('keeps the room for the new replica, and finishes if its %s dies meanwhile', (dying) =>
  onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    const app =
      ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'].find((name) => mesh.stewardOf(appRecords.key('team', name)) === 2) ?? '';
    await deployed(mesh, 1, sized('spare', 'normal', 1, 1_024, on('h1')));
    await deployed(mesh, 1, sized('slow', 'batch', 1, 1_024, { ...slowToStop, ...on('h3') }));
    const id = await begin(mesh, 1, sized(app, 'critical', 1, 768, on('h1', 'h3')));
    await mesh.until('the stop', () => isRemoving(mesh));
    expect(await planOf(mesh, 1, sized('thief', 'batch', 1, 512, on('h3')))).toMatchObject({ fits: false });
    powerOff(mesh, dying === 'steward' ? 2 : 3);
    expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
    expect(onEngines(mesh, app)).toEqual([`0@${dying === 'steward' ? 'h3' : 'h1'} v1`]);
    expect(counts(mesh, 'spare')).toEqual([dying === 'steward' ? 1 : 0]);
  }),
);

it('makes room for a global app, a drain and a job, and predicts it for a lost host', () =>
  onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
    await deployed(mesh, 1, sized('web', 'normal', 1, 512));
    const { replicas: _, ...agent } = sized('agent', 'batch', 1, 256);
    await deployed(mesh, 1, { ...agent, mode: 'global' });
    await deployed(mesh, 1, sized('filler', 'batch', 4, 256));
    const home = onEngines(mesh, 'web')[0]?.includes('h1') ? 1 : 2;
    const { findings } = await lossOf(mesh, { host: `h${home}` });
    expect(findings.find(({ subject }) => subject === 'team/web')).toMatchObject({ until: 'uncertain' });

    const { replicas: __, ...monitor } = sized('monitor', 'critical', 1, 512);
    await deployed(mesh, 1, { ...monitor, mode: 'global' });
    expect(counts(mesh, 'monitor', 'web', 'agent')).toEqual([2, 1, expect.toBeOneOf([0, 1])]);
    await drain(mesh, 1, home);
    await mesh.until('the move', () => onEngines(mesh, 'web').join() === `0@h${3 - home} v1`);
    await deployed(mesh, 1, runOf('sleep 1', { priority: 'critical', memoryBytes: 512 * MiB }));
    expect(await reached(mesh, 1)).toMatchObject({ state: 'succeeded' });
    for (const app of ['monitor', 'filler']) await remove(mesh, app);
    await mesh.until(
      'both return',
      () => counts(mesh, 'web')[0] === 1 && onEngines(mesh, 'agent', [mesh.host(3 - home)]).length === 1,
    );
  }));

it('plans a stack that must displace, and displaces nothing for a preview', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await deployed(mesh, 1, sized('filler', 'batch', 2, 512));
    const { catalog } = mesh.host(1).services;
    const value = {
      id: 'shop-pr-1',
      name: 'shop-pr-1',
      createdAt: new Date(mesh.clock.nowMs()).toISOString(),
      preview: { parent: 'shop', number: 1 },
    };
    await mesh.settle(catalog.commit(catalog.draft([{ key: stackRecords.key(value.name), value }])));
    expect(await outcomeOf(mesh, { ...sized('web', 'normal', 1, 512), stack: 'shop-pr-1' })).toBe('unplaceable');
    const services = { web: 'mem_limit: 512m, restart: always, x-shoal: { priority: critical }' };
    expect(JSON.stringify(await stackOn(mesh).plan(services))).toContain('web fits only if it displaces');
    await stackOn(mesh).up(services);
    expect(counts(mesh, 'web', 'filler')).toEqual([1, 1]);
  }));
