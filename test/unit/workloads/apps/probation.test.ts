import { describe, expect, it } from 'vitest';
import { probationFailure } from '../../../../agent/workloads/apps/core/rollout/probation.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';

const at = (seconds: number) => new Date(seconds * 1_000).toISOString();
const deployment: Deployment = {
  cluster: 'default',
  version: 2,
  replicas: 1,
  operationId: 'op',
  probation: { version: 2, previous: 1, until: at(60), earlierCrashes: [`c1 ${at(-40)}`] },
};
const failure = (nowSeconds: number, crashSeconds: number, change: Partial<Deployment> = {}, version = 2) => {
  const lastCrash = { at: at(crashSeconds), detail: 'exited with code 7' };
  const container = { id: 'c1' as ContainerId, name: 'web-0', version, lastCrash };
  return probationFailure({ ...deployment, ...change }, [container], (atMs) => nowSeconds * 1_000 - atMs);
};

describe('the probation of a version', () => {
  it('fails with the container and its exit', () => {
    const reason = failure(10, 9);
    expect(reason && formatMessage(reason)).toBe(
      'Version 2 crashed within 60 s of its rollout: web-0 exited with code 7.',
    );
  });

  it.each([
    ['a crash that a new steward sees late', failure(80, 59), true],
    ['a crash on a host whose clock is ahead', failure(10, 3_600), true],
    ['a crash during the rollout', failure(10, -40), false],
    ['a later crash', failure(62, 61), false],
    ['a much later crash on a host whose clock is behind', failure(3_600, 10), false],
    ['a crash of the old version', failure(10, 9, {}, 1), false],
    ['a crash after another version was deployed', failure(10, 9, { version: 3 }, 3), false],
    ['a crash while the app is being undeployed', failure(10, 9, { replicas: 0 }), false],
  ])('%s', (_what, reason, hasFailed) => {
    expect(reason !== undefined).toBe(hasFailed);
  });
});
