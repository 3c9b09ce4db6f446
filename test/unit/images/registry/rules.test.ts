import { describe, expect, it } from 'vitest';
import { holdersOf, isSurplus } from '../../../../agent/images/blobs/core/holders.ts';
import { manifestsOf, tagsOf } from '../../../../agent/images/registry/core/repository-contents.ts';
import { matchesGlob, tagsToDelete } from '../../../../agent/images/registry/core/retention.ts';
import { blobsOf, reachedFrom, uniqueSizeBytes } from '../../../../agent/images/registry/core/sizes.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Retention } from '../../../../protocol/schemas/images/image.ts';
import { World } from '../../../framework/model-world.ts';
import { blob, digestOf, factsOf, indexOf } from './fixtures.ts';

const member = (name: string, zone: string) => ({ hostId: name as HostId, zone });

/** Replicas are spread across zones where possible, and their number is limited only by the number of members. */
describe('holders of a blob', () => {
  const members = [member('a1', 'a'), member('a2', 'a'), member('a3', 'a'), member('b1', 'b'), member('b2', 'b')];
  const zoneOf = (hostId: HostId) => members.find((one) => one.hostId === hostId)?.zone;

  it.each([1, 2, 3, 4, 5, 6, 7, 8].map(digestOf))('of %s span both zones with two replicas', (digest) => {
    const holders = holdersOf(digest, members, 3);
    expect(new Set(holders).size).toBe(3);
    expect(new Set(holders.slice(0, 2).map(zoneOf))).toEqual(new Set(['a', 'b']));
    expect(holdersOf(digest, members, 9)).toHaveLength(members.length);
    expect(holdersOf(digest, [...members].reverse(), 3)).toEqual(holders);
  });

  it('are empty if there are no members', () => {
    expect(holdersOf(digestOf(1), [], 3)).toEqual([]);
    expect(holdersOf(digestOf(1), members, 0)).toEqual([]);
  });
});

/** Hosts release surplus replicas, but never one that is still needed. */
describe('a replica of a blob', () => {
  const [a, b, c, d, e] = ['a', 'b', 'c', 'd', 'e'].map((name) => name as HostId) as [
    HostId,
    HostId,
    HostId,
    HostId,
    HostId,
  ];
  const wanted = [a, b, c];

  it.each([
    { name: 'is released once all assigned holders have the blob', pinnedHosts: [a, b, c, d, e], spare: [d, e] },
    { name: 'is released by all but one of the substitutes for a missing holder', pinnedHosts: [a, b, d, e], spare: 1 },
    { name: 'is kept when it is needed', pinnedHosts: [a, b, d], spare: [] },
    { name: 'is kept when there are too few replicas', pinnedHosts: [d, e], spare: [] },
  ])('$name', ({ pinnedHosts, spare }) => {
    const gone = pinnedHosts.filter((hostId) => isSurplus(digestOf(1), hostId, wanted, pinnedHosts));
    if (typeof spare === 'number') expect(gone).toHaveLength(spare);
    else expect(gone).toEqual(spare);
  });

  it('is released by a draining host, which does not count, once enough others have the blob', () => {
    expect(isSurplus(digestOf(1), e, wanted, [a, b, d])).toBe(true);
    expect(isSurplus(digestOf(1), e, wanted, [a, b])).toBe(false);
  });
});

/** Checks which tags the retention rules delete. */
describe('retention', () => {
  const tags = ['1.0', '1.1', '2.0-rc1', '2.0', 'latest'].map((tag, day) => ({
    tag,
    pushedAt: `2030-01-0${day + 1}T00:00:00Z`,
  }));
  const rows: [string, Retention | undefined, string[]][] = [
    ['deletes nothing without rules', undefined, []],
    ['deletes nothing with empty rules', {}, []],
    ['deletes all but the newest two tags', { keepLast: 2 }, ['1.0', '1.1', '2.0-rc1']],
    ['deletes tags that match no pattern', { keepTags: ['latest', '*.0'] }, ['1.1', '2.0-rc1']],
    ['deletes tags that neither rule keeps', { keepLast: 1, keepTags: ['1.*'] }, ['2.0', '2.0-rc1']],
    ['deletes all tags if the list of patterns is empty', { keepTags: [] }, tags.map(({ tag }) => tag)],
  ];
  it.each(rows)('%s', (_name, retention, deleted) => {
    expect([...tagsToDelete(tags, retention)].sort()).toEqual([...deleted].sort());
  });

  it('keeps attached artifacts, and does not count them', () => {
    const about = [digestOf(1), digestOf(2)].flatMap((digest) =>
      ['', '.sig', '.att'].map((end) => digest.replace(':', '-') + end),
    );
    const all = [...tags, ...about.map((tag) => ({ tag, pushedAt: '2030-02-01T00:00:00Z' }))];
    expect(tagsToDelete(all, { keepLast: 4 })).toEqual(['1.0']);
  });

  it.each([
    ['v1', 'v1', true],
    ['v1', 'v', false],
    ['', '*', true],
    ['a.b-c', 'a*c', true],
    ['ab', 'a*b', true],
    ['aa', 'aa*a', false],
    ['abcabd', '*ab*d', true],
    ['a+b', 'a.b', false],
    ['a'.repeat(128), `${'*a'.repeat(60)}*b`, false],
  ])('%j matches %j: %s', (text, glob, isLike) => {
    expect(matchesGlob(text, glob)).toBe(isLike);
  });
});

/** Shared blobs count once, and an index includes its child images. */
it('sizes count each unique blob once', () => {
  const one = factsOf(1, { layers: [blob(50, 1_000), blob(51, 10)] });
  const two = factsOf(2, { layers: [blob(50, 1_000)] });
  const index = indexOf(3, 1, 2, 9);
  const known = new Map([one, two, index].map((facts) => [facts.digest, facts]));
  const reached = reachedFrom(index, (digest) => known.get(digest));
  expect(reached).toEqual([index, one, two]);
  expect(uniqueSizeBytes(reached.flatMap(blobsOf))).toBe(3 * 100 + 2 * 100 + 1_010);
});

it('an index that lists itself is read once', () => {
  const index = indexOf(3, 3);
  expect(reachedFrom(index, () => index)).toEqual([index]);
});

/** Repositories with a common name prefix are kept apart. */
it('lists the contents of one repository without those of nested repositories', () => {
  const world = new World();
  const of = (repository: string) => ({ repository });
  for (const key of [
    'tags/a/x',
    'tags/a/b/x',
    'tags/ab/x',
    `manifests/a/${digestOf(1)}`,
    `manifests/a/b/${digestOf(1)}`,
  ]) {
    world.apply([{ key, value: of(key) }]);
  }
  expect(tagsOf(world, 'a')).toEqual([of('tags/a/x')]);
  expect(tagsOf(world, 'a/b')).toEqual([of('tags/a/b/x')]);
  expect(manifestsOf(world, 'a')).toEqual([of(`manifests/a/${digestOf(1)}`)]);
});
