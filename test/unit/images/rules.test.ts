import { describe, expect, it } from 'vitest';
import { holdersOf, isSpare } from '../../../agent/images/core/holders.ts';
import { manifestsOf, tagsOf } from '../../../agent/images/core/repository-contents.ts';
import { matchesGlob, tagsToDelete } from '../../../agent/images/core/retention.ts';
import { blobsOf, reachedFrom, sizeOfDifferent } from '../../../agent/images/core/sizes.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { Retention } from '../../../protocol/schemas/image.ts';
import { World } from '../../framework/model-world.ts';
import { blob, digestOf, factsOf, indexOf } from './fixtures.ts';

const member = (name: string, zone: string) => ({ hostId: name as HostId, zone });

/** Shows that copies of a blob go to different zones while there are any, and are as many as there can be. */
describe('holders of a blob', () => {
  const members = [member('a1', 'a'), member('a2', 'a'), member('a3', 'a'), member('b1', 'b'), member('b2', 'b')];
  const zoneOf = (hostId: HostId) => members.find((one) => one.hostId === hostId)?.zone;

  it.each([1, 2, 3, 4, 5, 6, 7, 8].map(digestOf))('of %s cover both zones with two copies', (digest) => {
    const holders = holdersOf(digest, members, 3);
    expect(new Set(holders).size).toBe(3);
    expect(new Set(holders.slice(0, 2).map(zoneOf))).toEqual(new Set(['a', 'b']));
    expect(holdersOf(digest, members, 9)).toHaveLength(members.length);
    expect(holdersOf(digest, [...members].reverse(), 3)).toEqual(holders);
  });

  it('are none without members', () => {
    expect(holdersOf(digestOf(1), [], 3)).toEqual([]);
    expect(holdersOf(digestOf(1), members, 0)).toEqual([]);
  });
});

/** Shows that hosts let go of copies that are too many, and never of one too many. */
describe('a copy of a blob', () => {
  const [a, b, c, d, e] = ['a', 'b', 'c', 'd', 'e'].map((name) => name as HostId) as [
    HostId,
    HostId,
    HostId,
    HostId,
    HostId,
  ];
  const wanted = [a, b, c];

  it.each([
    { name: 'once all who are to keep it do', keepers: [a, b, c, d, e], spare: [d, e] },
    { name: 'of those who stand in for one of them, but for one', keepers: [a, b, d, e], spare: 1 },
    { name: 'not when it is needed', keepers: [a, b, d], spare: [] },
    { name: 'not when there are too few anyway', keepers: [d, e], spare: [] },
  ])('can go $name', ({ keepers, spare }) => {
    const gone = keepers.filter((hostId) => isSpare(digestOf(1), hostId, wanted, keepers));
    if (typeof spare === 'number') expect(gone).toHaveLength(spare);
    else expect(gone).toEqual(spare);
  });

  it('can go from a host that leaves, which does not count, once enough others keep it', () => {
    expect(isSpare(digestOf(1), e, wanted, [a, b, d])).toBe(true);
    expect(isSpare(digestOf(1), e, wanted, [a, b])).toBe(false);
  });
});

/** Shows which tags a rule deletes. */
describe('retention', () => {
  const tags = ['1.0', '1.1', '2.0-rc1', '2.0', 'latest'].map((tag, day) => ({
    tag,
    pushedAt: `2030-01-0${day + 1}T00:00:00Z`,
  }));
  const rows: [string, Retention | undefined, string[]][] = [
    ['without rules nothing', undefined, []],
    ['with empty rules nothing', {}, []],
    ['all but the newest two', { keepLast: 2 }, ['1.0', '1.1', '2.0-rc1']],
    ['what is like no kept tag', { keepTags: ['latest', '*.0'] }, ['1.1', '2.0-rc1']],
    ['what neither rule keeps', { keepLast: 1, keepTags: ['1.*'] }, ['2.0', '2.0-rc1']],
    ['everything when nothing may stay', { keepTags: [] }, tags.map(({ tag }) => tag)],
  ];
  it.each(rows)('%s', (_name, retention, deleted) => {
    expect([...tagsToDelete(tags, retention, new Set())].sort()).toEqual([...deleted].sort());
  });

  it('leaves what says something about an image as long as that is there, and does not count it', () => {
    const [kept, gone] = [digestOf(1), digestOf(2)];
    const about = [kept, gone].flatMap((digest) => ['', '.sig', '.att'].map((end) => digest.replace(':', '-') + end));
    const all = [...tags, ...about.map((tag) => ({ tag, pushedAt: '2030-02-01T00:00:00Z' }))];
    expect(tagsToDelete(all, { keepLast: 5 }, new Set())).toEqual([]);
    expect(tagsToDelete(all, { keepLast: 4 }, new Set([gone]))).toEqual(['1.0', ...about.slice(3)]);
    expect(tagsToDelete(all, { keepTags: ['*'] }, new Set([gone]))).toEqual([]);
    expect(tagsToDelete(all, undefined, new Set([gone]))).toEqual([]);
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
  ])('%j is like %j: %s', (text, glob, isLike) => {
    expect(matchesGlob(text, glob)).toBe(isLike);
  });
});

/** Shows that what is shared counts once, and that an index brings its images. */
it('sizes count each different blob once', () => {
  const one = factsOf(1, { layers: [blob(50, 1_000), blob(51, 10)] });
  const two = factsOf(2, { layers: [blob(50, 1_000)] });
  const index = indexOf(3, 1, 2, 9);
  const known = new Map([one, two, index].map((facts) => [facts.digest, facts]));
  const reached = reachedFrom(index, (digest) => known.get(digest));
  expect(reached).toEqual([index, one, two]);
  expect(sizeOfDifferent(reached.flatMap(blobsOf))).toBe(3 * 100 + 2 * 100 + 1_010);
});

it('an index that lists itself is read once', () => {
  const index = indexOf(3, 3);
  expect(reachedFrom(index, () => index)).toEqual([index]);
});

/** Shows that repositories whose names begin alike are kept apart. */
it('lists what is in one repository and not what is below it', () => {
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
