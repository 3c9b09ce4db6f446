import { describe, expect, it } from 'vitest';
import { hostIntentRecords, restartRecords } from '../../../../agent/foundation/hosts/records.ts';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import { releaseLimits } from '../../../../protocol/schemas/fleet/release.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, drain, onEngines, onMesh } from '../../framework/agent-scenario.ts';
import { onHost, powerOff, reached, roles, runOf } from '../../inspection/jobs/job-scenario.ts';

// A deploy loads these on first use. That takes real time, during which the virtual clock would run on.
for (const name of ['load-project', 'map-project', 'memory-files'])
  await import(`../../../../protocol/compose/${name}.ts`);

const three = { hosts: 3, latencyMs: 2 };
const LIMIT_MS = 30_000;
const WEB = 'apps/team/web';

describe.each([
  ['all hosts', 1],
  ['all hosts', -1],
  ['the steward', 1],
  ['the steward', -1],
  ['another host', 1],
  ['another host', -1],
])('a step of the clock on %s by %i h', (where, hours) => {
  async function step(mesh: MemoryMesh, steward: number) {
    await mesh.advance(2_000);
    for (const host of where === 'all hosts'
      ? mesh.hosts
      : [mesh.host(where === 'the steward' ? steward : ((steward + 1) % 3) + 1)])
      host.skewMs = hours * 3_600_000;
  }

  /** Steps the clock during a wait of `LIMIT_MS` that has just begun. */
  async function expectFullWait(mesh: MemoryMesh, steward: number, isOver: () => boolean) {
    await step(mesh, steward);
    expect(await mesh.until('the end of the wait', isOver, LIMIT_MS)).toBeGreaterThan(LIMIT_MS - 3_000);
  }

  /** Cuts the power of a host with a replica, and returns once the steward has noticed. */
  async function loseReplica(mesh: MemoryMesh) {
    const steward = mesh.host(mesh.stewardOf(WEB));
    const lost = mesh.host((steward.number % 3) + 1);
    powerOff(mesh, lost.number);
    await mesh.until('its death', () => steward.platform.containers({ host: lost.id })[0]?.hostStatus === 'dead');
    return () => onEngines(mesh, 'web', mesh.running).length === 3;
  }

  it('does not move the end of a grace period', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      const onHostLoss = { replace: 'always', afterMs: LIMIT_MS } as const;
      await mesh.run(1, { kind: 'app.put', stack: 'team', app: 'web', onHostLoss });
      await expectFullWait(mesh, mesh.stewardOf(WEB), await loseReplica(mesh));
    });
  });

  it('does not move the end of the window for an announced restart', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      const steward = mesh.stewardOf(WEB);
      const { catalog } = mesh.host(steward).services;
      const key = restartRecords.key(mesh.host((steward % 3) + 1).id);
      const announce = (leftMs: number) => {
        const untilAt = new Date(mesh.clock.nowMs() + leftMs).toISOString();
        return mesh.settle(catalog.commit(catalog.draft([{ key, value: { untilAt } }])));
      };
      await announce(releaseLimits.restartMs);
      const isReplaced = await loseReplica(mesh);
      await announce(LIMIT_MS);
      await expectFullWait(mesh, steward, isReplaced);
    });
  });

  it('does not end a probation', async () => {
    await onMesh(three, async (mesh) => {
      for (const image of ['test:1', 'test:2']) await deployed(mesh, 1, deployOf('web', 3, { image }));
      const { number, engine, platform } = mesh.host(mesh.stewardOf(WEB));
      await step(mesh, number);
      for (const { engineId } of engine.containers) engine.exit(engineId, 7);
      await mesh.until('the rollback', () => platform.app('team', 'web')?.item.deployments[0]?.version === 1);
    });
  });

  it('does not move the expiry of a stack', async () => {
    await onMesh(three, async (mesh) => {
      const { number, platform } = mesh.host(mesh.stewardOf(stackRecords.key('shop')));
      const compose = { files: { 'compose.yaml': 'services: { web: { image: "test:1" } }' } };
      const context = { actor: { id: 'admin', role: 'admin' as const }, signal: new AbortController().signal };
      await mesh.run(
        1,
        await mesh.settle(platform.stacks.deployCommand('shop', { compose, ttlMs: LIMIT_MS }, context)),
      );
      await expectFullWait(mesh, number, () => onEngines(mesh, 'web').length === 0);
    });
  });

  it('does not move the deadline of a rollout', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 1));
      const steward = mesh.stewardOf(WEB);
      const rollout = { minHealthyMs: LIMIT_MS - 1, progressDeadlineMs: LIMIT_MS };
      const id = await begin(mesh, 1, { ...deployOf('web', 1, { image: 'test:2' }), rollout });
      await expectFullWait(mesh, steward, () => mesh.host(steward).platform.operation(id)?.state === 'failed');
    });
  });

  it.each(['before', 'after'])('does not move a deadline that a drain got %s it', async (when) => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 1, onHost(2)));
      const steward = mesh.stewardOf(hostIntentRecords.key(mesh.host(2).id));
      if (when === 'after') {
        await drain(mesh, steward, 2);
        await step(mesh, steward);
      }
      await drain(mesh, steward, 2, LIMIT_MS);
      await expectFullWait(mesh, steward, () => onEngines(mesh, 'web').length === 0);
    });
  });

  it('does not move the timeout of a job', async () => {
    await onMesh(three, async (mesh) => {
      const { steward } = roles(mesh);
      await mesh.run(1, runOf('sleep 600', { timeoutMs: LIMIT_MS, stopGraceMs: 500 }));
      await reached(mesh, steward, 'running');
      await expectFullWait(mesh, steward, () => onEngines(mesh, 'job').length === 0);
      expect(await reached(mesh, steward)).toMatchObject({ state: 'timed-out' });
    });
  });
});
