import { expect, it } from 'vitest';
import { LogSource, type LogSourceDeps } from '../../../../agent/inspection/logs/log-source.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { callsOver } from '../../../framework/calls-over.ts';

it("a user may use only a share of a host's log streams", () => {
  const deps = { calls: callsOver(), clock: { nowMs: () => 0 }, find: () => ({}) };
  const source = new LogSource(deps as unknown as LogSourceDeps);
  const ending = new AbortController();
  const read = (isGuest: boolean) => () => {
    const tenant = { user: isGuest ? 'gus' : 'root', teams: [], isAdmin: !isGuest, teamCount: 0 };
    return source.read({ containerId: 'ct_1' as ContainerId, follow: true, tenant }, ending.signal);
  };
  for (let n = 0; n < 39; n++) read(true)();
  expect(read(true)).toThrow(expect.objectContaining({ code: 'rate-limited' }));
  for (let n = 39; n < limits.logStreams; n++) read(false)();
  expect(read(false)).toThrow(expect.objectContaining({ code: 'rate-limited' }));
});
