import { expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import { commandOf } from '../../../../protocol/health/actions.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { faultsOfList } from '../../../mixed/checks/problem-rules.ts';
import { inject } from '../../foundation/access/api-scenario.ts';
import { deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { MINUTE_MS, notifiedKinds } from '../notifications/alert-scenario.ts';
import { admin, listFor } from './list-problems.ts';

const MIB = 1024 ** 2;

/** Lets the kernel kill each container that has a limit of 100 MiB. */
function killSmallContainers(mesh: MemoryMesh): void {
  const { engine, platform } = mesh.host(1);
  mesh.clock.every(500, () => {
    for (const { engineId, labels, state } of engine.containers) {
      const versions = platform.versions(labels[labelKeys.stack] ?? '', labels[labelKeys.app] ?? '');
      const version = versions.find(({ number }) => String(number) === labels[labelKeys.version]);
      if (state === 'running' && version?.memoryLimitBytes === 100 * MIB)
        engine.exit(engineId, 137, { isOomKilled: true });
    }
  });
}

it('sends one message for a memory kill, whose next step ends the problem', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1, { memoryBytes: 100 * MIB }));
    await mesh.advance(2 * MINUTE_MS);
    const notified = await notifiedKinds(mesh);
    killSmallContainers(mesh);
    await mesh.advance(3 * MINUTE_MS);
    const listed = await listFor(mesh);
    expect(listed.map(({ next }) => commandOf(next))).toEqual(['shoal deploy team/web --from 1 --memory 200m']);
    expect([...faultsOfList(listed), ...notified]).toEqual(['app.out-of-memory']);

    const platform = { ...mesh.host(1).platform, authenticate: async () => admin, isRevoked: () => false };
    const api = await createApi({ platform, log: silentLog });
    const url = `/v1/stacks/team/apps/web/deployments?keepImageOf=1&memoryLimitBytes=${200 * MIB}`;
    await inject(mesh, api, { method: 'POST', url, payload: {}, headers: { authorization: 'Bearer token' } });
    await api.close();
    await mesh.advance(MINUTE_MS);
    expect(await listFor(mesh)).toEqual([]);
  }));

it('advises a higher limit in the file when a memory kill fails a deploy, and says what runs', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const shop = stackOn(mesh);
    await shop.up({ web: '' });
    killSmallContainers(mesh);
    await shop.up({ web: 'mem_limit: 100m' }).catch(() => {});
    await mesh.advance(2 * MINUTE_MS);
    expect(await listFor(mesh)).toMatchObject([
      {
        outcome: { detail: expect.stringMatching(/still runs deploy 1|Deploy 1 runs again/) },
        advice: { detail: expect.stringContaining('"mem_limit: 200m" for the service "web"') },
      },
    ]);
    await shop.up({ web: '' });
    await mesh.advance(5_000);
    expect(await listFor(mesh)).toEqual([]);
  }));

it('lists a failed release command as one problem, and sends one message', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const shop = stackOn(mesh);
    const withCommand = (code: number) => ({
      web: `environment: { STEP: "${code}" }, x-shoal: { releaseCommand: [sh, -c, "exit ${code}"] }`,
    });
    await shop.up(withCommand(0));
    const notified = await notifiedKinds(mesh);
    await shop.up(withCommand(1)).catch(() => {});
    await mesh.advance(MINUTE_MS);
    expect(await listFor(mesh)).toMatchObject([
      { kind: 'deploy.failed', outcome: { detail: 'The stack still runs deploy 1' } },
    ]);
    expect([...notified]).toEqual(['deploy.failed']);
  }));
