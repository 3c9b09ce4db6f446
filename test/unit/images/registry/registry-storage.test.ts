import { expect, it } from 'vitest';
import { type SweptObject, sweepStepOf } from '../../../../agent/images/registry/core/buckets.ts';
import { parseReplicationTarget, replicationTargetText } from '../../../../protocol/images/replication-target.ts';

const HOUR = 3_600_000;

it.each<[SweptObject['bucket'], boolean, number | undefined, string]>([
  ['writable', true, undefined, 'keep'],
  ['writable', true, 99 * HOUR, 'keep'],
  ['writable', false, undefined, 'mark'],
  ['writable', false, 23 * HOUR, 'keep'],
  ['writable', false, 24 * HOUR, 'delete'],
  ['read-only', true, HOUR, 'unmark'],
  ['read-only', false, undefined, 'mark'],
  ['read-only', false, 99 * HOUR, 'forget'],
  ['unknown', true, undefined, 'forget'],
])('an object in a %s bucket (referenced: %s, unneeded for %s ms): %s', (bucket, isReferenced, unneededMs, step) => {
  expect(sweepStepOf({ bucket, isReferenced, unneededMs, graceMs: 24 * HOUR })).toBe(step);
});

it.each([
  ['ghcr.io/acme/web', 'https://ghcr.io', 'acme/web'],
  ['http://10.0.0.5:5000/web', 'http://10.0.0.5:5000', 'web'],
  ['https://registry/web', 'https://registry', 'web'],
  ['docker.io/acme/web', 'https://registry-1.docker.io', 'acme/web'],
])('reads and writes the replication target %s', (text, url, targetRepository) => {
  expect(parseReplicationTarget(text)).toEqual({ url, targetRepository });
  expect(replicationTargetText({ url, targetRepository })).toBe(text);
});

it.each(['acme/web', 'ghcr.io', 'ghcr.io/acme/web:1', 'ghcr.io/Acme', 'ghcr.io/a/../b', 'https://ann:pw@ghcr.io/web'])(
  'refuses the replication target %s',
  (text) => expect(parseReplicationTarget(text)).toBeUndefined(),
);
