import { expect, it, vi } from 'vitest';
import { BuildLogs } from '../../../../agent/stacks/builds/build-logs.ts';
import type { BuildsDeps } from '../../../../agent/stacks/builds/deps.ts';
import { callsOver } from '../../../framework/calls-over.ts';

it('deletes the logs of deleted builds, and then the oldest of the team that has the most', async () => {
  const names = ['blue-1', 'red-2', 'red-3', 'red-4', 'red-5'];
  const remove = vi.fn();
  const list = async () => [...names, 'deleted'].map((name) => ({ name, sizeBytes: 64 * 2 ** 20 }));
  const builds = names.map((claimId) => ({ value: { stack: claimId.split('-')[0], attempts: [{ claimId }] } }));
  const deps = {
    openFolder: () => ({ list, remove }),
    calls: callsOver(),
    records: { list: () => builds },
    teamOf: (stack: string) => stack,
  };
  await new BuildLogs(deps as unknown as BuildsDeps).prune();
  expect(remove.mock.calls.flat()).toEqual(['deleted', 'red-2']);
});
