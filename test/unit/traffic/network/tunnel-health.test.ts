import { expect, it } from 'vitest';
import { networkReport, type ProbedPeer } from '../../../../agent/traffic/network/core/tunnel-health.ts';

const alsoAlone = { reachesNoHost: true };

it.each<[string, Partial<ProbedPeer>, boolean | undefined]>([
  ['has missed only two probes', { failures: 2 }, undefined],
  ['has turned its network off', { report: { hasOwnFault: true } }, undefined],
  ['reports no problem', { isYounger: true }, true],
  ['is older, and reaches no host either', { report: alsoAlone }, true],
  ['is younger, and reaches no host either', { report: alsoAlone, isYounger: true }, false],
])('decides whether a host is cut off if its only peer is silent and %s', (_what, fields, isCutOff) => {
  const peers = [{ name: 'h2', failures: 10, isYounger: false, report: undefined, ...fields }];
  expect(networkReport({ host: 'h1', port: 7423, fault: undefined, warning: undefined, peers })?.isCutOff).toBe(
    isCutOff,
  );
});
