import { expect, it } from 'vitest';
import { advanceWorkers, type HostProgress } from '../../../../agent/fleet/releases/core/advance-upgrade.ts';
import { isBehind } from '../../../../protocol/host-problems.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import type { MeshUpgradeRecord } from '../../../../protocol/schemas/foundation/operation.ts';

const hostId = 'worker' as HostId;
const upgrade = { steps: [{ hostId, hostName: 'w1', step: 'waiting' }] } as MeshUpgradeRecord;

it.each<[HostProgress, number, string, number]>([
  [{ state: 'done' }, 300_000, 'done', 0],
  [{ state: 'busy' }, 299_999, 'downloading', 0],
  [{ state: 'unreachable' }, 299_999, 'waiting', 0],
  [{ state: 'staged' }, 300_000, 'skipped', 1],
  [{ state: 'removed' }, 0, 'skipped', 0],
  [{ state: 'failed', reason: msg('releases.timed-out') }, 0, 'skipped', 1],
])('a worker that is %j after %i ms is %s, and pauses nothing', (progress, elapsedMs, step, reportCount) => {
  const { next, skipped } = advanceWorkers(upgrade, new Map([[hostId, progress]]), elapsedMs);
  expect(next).toEqual({ steps: [{ hostId, hostName: 'w1', step }] });
  expect(skipped).toHaveLength(reportCount);
});

it.each([
  ['0.9.0', true],
  ['0.10.0', false],
  ['1.0.0', false],
  ['', false],
])('a worker with version "%s" is behind members with 0.10.0 and 0.11.0: %s', (agentVersion, expected) => {
  const hosts = [{ agentVersion, worker: {} }, { agentVersion: '0.10.0' }, { agentVersion: '0.11.0' }] as Host[];
  expect(hosts.map((host) => isBehind(host, hosts))).toEqual([expected, false, false]);
});
