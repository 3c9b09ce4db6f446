import { describe, expect, it } from 'vitest';
import { accessTokenRecords } from '../../../../../agent/foundation/access/records.ts';
import { resourceRecords } from '../../../../../agent/foundation/catalog/core/resource-records.ts';
import { idempotencyRecords, operationRecords } from '../../../../../agent/foundation/catalog/records.ts';
import { eventRecords } from '../../../../../agent/foundation/events/records.ts';
import {
  clusterRecords,
  evictionRecords,
  hostIntentRecords,
  memberRecords,
  tokenRecords,
} from '../../../../../agent/foundation/hosts/records.ts';
import {
  EVICTION_PREFIX,
  historyKey,
  isKey,
  MEMBER_PREFIX,
  parseHistoryKey,
} from '../../../../../agent/foundation/mesh/core/records/keys.ts';
import { manifestRecords, repositoryRecords, tagRecords } from '../../../../../agent/images/registry/records.ts';
import { appRecords, stackRecords, versionRecords } from '../../../../../agent/workloads/apps/records.ts';
import type { Digest } from '../../../../../protocol/digest.ts';
import type { HostId, OperationId } from '../../../../../protocol/ids.ts';
import { isRepository, REPOSITORY_LENGTH_MAX } from '../../../../../protocol/images/image-reference.ts';
import { upstreams } from '../../../../../protocol/schemas/images/upstream.ts';
import { anna, NOW_MS, stamp } from './records.ts';

const loser = stamp(NOW_MS);
const cases = [
  [stackRecords.key('shop'), 'stacks/shop'],
  [appRecords.key('shop', 'web'), 'apps/shop/web'],
  [versionRecords.key('shop', 'web', 12), 'versions/shop/web/000012'],
  [clusterRecords.key('edge'), 'clusters/edge'],
  [operationRecords.key('op_1' as OperationId), 'operations/op_1'],
  [eventRecords.key('ev_1'), 'events/ev_1'],
  [tokenRecords.key('tk_1'), 'tokens/tk_1'],
  [accessTokenRecords.key('c1'), 'accesstokens/c1'],
  [memberRecords.key(anna), MEMBER_PREFIX + anna],
  [evictionRecords.key(anna), EVICTION_PREFIX + anna],
  [hostIntentRecords.key(anna), `hosts/${anna}`],
] as const;

describe('keys', () => {
  it.each(cases)('%s is valid, and can be recovered from its history key', (key, text) => {
    expect(key).toBe(text);
    expect(isKey(key)).toBe(true);
    expect(parseHistoryKey(historyKey(key, loser))).toEqual({ of: key, loser });
  });

  it.each(['apps/shop/web', 'later/a', '', 'history/x'])('%j is not a history key', (key) => {
    expect(parseHistoryKey(key)).toBeUndefined();
  });

  it('fit the longest repository name with the longest tag or digest, also as history keys', () => {
    const repository = `${'r'.repeat(100)}.corp:5000/${'a'.repeat(REPOSITORY_LENGTH_MAX - 111)}`;
    expect(isRepository(repository)).toBe(true);
    expect(repository).toHaveLength(REPOSITORY_LENGTH_MAX);
    const sha512 = `sha512:${'f'.repeat(128)}` as Digest;
    const host = `${'1'.repeat(80)}` as HostId;
    for (const key of [
      repositoryRecords.key(repository),
      tagRecords.key(repository, 't'.repeat(128)),
      manifestRecords.key(repository, sha512),
    ]) {
      expect(isKey(key)).toBe(true);
      expect(isKey(historyKey(key, stamp(NOW_MS, host)))).toBe(true);
    }
    expect(isKey(resourceRecords(upstreams).key({ name: 'registry.corp:5000' }))).toBe(true);
  });

  it('order versions by number', () => {
    const numbers = [1, 2, 10, 99, 100, 1_000];
    const sorted = numbers.map((number) => versionRecords.key('g', 'a', number)).toSorted();
    expect(sorted).toEqual(numbers.map((number) => versionRecords.key('g', 'a', number)));
  });

  it('do not reveal the idempotency key that a client chose', () => {
    const key = idempotencyRecords.key('admin', ' /../\n€');
    expect(isKey(key)).toBe(true);
    expect(key).not.toBe(idempotencyRecords.key('other', ' /../\n€'));
    expect(idempotencyRecords.owns(key)).toBe(true);
  });
});
