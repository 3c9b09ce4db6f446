import { describe, expect, it } from 'vitest';
import { type ReachableInput, reachable } from '../../../agent/images/core/reachable.ts';
import type { ManifestRecord } from '../../../protocol/schemas/image.ts';
import { blob, digestOf, factsOf, indexOf, recordOf } from './fixtures.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const nowMs = Date.parse('2030-02-01T00:00:00Z');
const ago = (agoMs: number) => new Date(nowMs - agoMs).toISOString();
const since = (agoMs: number) => ({ unneededSince: ago(agoMs) });
const numbersOf = (manifests: readonly ManifestRecord[]) =>
  manifests.map(({ digest }) => Number(`0x${digest.slice('sha256:'.length)}`));

/** Numbers of the manifests that can go; nothing needed any for 31 days unless the row says otherwise. */
function unreachable(all: readonly ManifestRecord[], more: Partial<ReachableInput> = {}): number[] {
  const manifests = all.map((manifest) => ({ ...since(31 * DAY_MS), ...manifest }));
  const input = { manifests, tags: [], uses: [], nowMs, graceMs: 2 * HOUR_MS, ...more };
  return numbersOf(reachable(input).unreachable);
}

const tag = (number: number, repository = 'team/app', agoMs = DAY_MS) => ({
  repository,
  digest: digestOf(number),
  pushedAt: ago(agoMs),
});
const referrer = recordOf(factsOf(7, { subject: digestOf(1) }));
const upstream = { repository: 'docker.io/library/nginx' };

describe('what can go', () => {
  const rows: { name: string; manifests: ManifestRecord[]; more?: Partial<ReachableInput>; goes: number[] }[] = [
    { name: 'an untagged image', manifests: [recordOf(factsOf(1))], goes: [1] },
    { name: 'not a tagged one', manifests: [recordOf(factsOf(1))], more: { tags: [tag(1)] }, goes: [] },
    { name: 'one tagged elsewhere', manifests: [recordOf(factsOf(1))], more: { tags: [tag(1, 'team')] }, goes: [1] },
    { name: 'not one that was needed an hour ago', manifests: [recordOf(factsOf(1), since(HOUR_MS))], goes: [] },
    {
      name: 'that one without grace',
      manifests: [recordOf(factsOf(1), since(HOUR_MS))],
      more: { graceMs: 0 },
      goes: [1],
    },
    {
      name: 'not the images of a tagged index, nor of an index in it',
      manifests: [recordOf(indexOf(1, 2, 3)), recordOf(indexOf(2, 4)), ...[3, 4, 5].map((n) => recordOf(factsOf(n)))],
      more: { tags: [tag(1)] },
      goes: [5],
    },
    {
      name: 'not what an index lists that was needed a moment ago',
      manifests: [recordOf(indexOf(1, 2), since(1)), recordOf(factsOf(2))],
      goes: [],
    },
    { name: 'a signature goes with its image', manifests: [recordOf(factsOf(1)), referrer], goes: [1, 7] },
    { name: 'and stays with it', manifests: [recordOf(factsOf(1)), referrer], more: { tags: [tag(1)] }, goes: [] },
    { name: 'a signature of what never came', manifests: [referrer], goes: [7] },
    {
      name: 'not what a version runs, in whatever repository',
      manifests: [recordOf(factsOf(1)), recordOf(factsOf(1), upstream), recordOf(factsOf(2))],
      more: { uses: [{ image: 'team/app:1', resolvedImage: `team/app@${digestOf(1)}` }] },
      goes: [2],
    },
    {
      name: 'not what a container names by digest',
      manifests: [recordOf(factsOf(1))],
      more: { uses: [{ image: `team/app:1@${digestOf(1)}` }] },
      goes: [],
    },
    {
      name: 'an image of another registry after seven days',
      manifests: [
        recordOf(factsOf(1), { ...upstream, ...since(6 * DAY_MS) }),
        recordOf(factsOf(2), { ...upstream, ...since(8 * DAY_MS) }),
      ],
      goes: [2],
    },
  ];
  it('what a tag of another registry stood for, a month after it was asked for', () => {
    const manifests = [1, 2].map((number) => recordOf(factsOf(number), upstream));
    const tags = [tag(1, upstream.repository, 29 * DAY_MS), tag(2, upstream.repository, 31 * DAY_MS)];
    expect(unreachable(manifests, { tags })).toEqual([2]);
  });

  it.each(rows)('$name', ({ manifests, more, goes }) => {
    expect(unreachable(manifests, more)).toEqual(goes);
  });
});

it('tells which records are to say anew whether something needs them; until they do, no time runs', () => {
  const manifests = [
    recordOf(factsOf(1), since(HOUR_MS)),
    recordOf(factsOf(2)),
    recordOf(factsOf(3), since(HOUR_MS)),
    recordOf(factsOf(4)),
  ];
  const found = reachable({ manifests, tags: [tag(1), tag(2)], uses: [], nowMs, graceMs: 2 * HOUR_MS });
  expect(found.unreachable).toEqual([]);
  expect(found.outdated).toEqual([recordOf(factsOf(1)), recordOf(factsOf(4), since(0))]);
});

it('names every blob that stays, and through which repositories', () => {
  const shared = blob(50);
  const manifests = [
    recordOf(indexOf(1, 2)),
    recordOf(factsOf(2, { layers: [shared] })),
    recordOf(factsOf(3, { layers: [shared, blob(51)] }), upstream),
    recordOf(factsOf(4, { layers: [blob(52)] })),
  ];
  const tags = [tag(1), tag(3, upstream.repository)];
  const { blobs } = reachable({ manifests, tags, uses: [{ image: `x@${digestOf(99)}` }], nowMs, graceMs: 0 });
  const own = new Set(['team/app']);
  const cached = new Set([upstream.repository]);
  expect(blobs).toEqual(
    new Map([
      [digestOf(1), own],
      [digestOf(2), own],
      [digestOf(1_002), own],
      [digestOf(50), new Set(['team/app', upstream.repository])],
      [digestOf(3), cached],
      [digestOf(1_003), cached],
      [digestOf(51), cached],
      [digestOf(99), new Set()],
    ]),
  );
});
