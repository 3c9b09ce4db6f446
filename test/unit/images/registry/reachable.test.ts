import { describe, expect, it } from 'vitest';
import type { ManifestRecord } from '../../../../protocol/schemas/images/image.ts';
import { blob, digestOf, factsOf, indexOf, type MarkInput, reachable, recordOf } from './fixtures.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const nowMs = Date.parse('2030-02-01T00:00:00Z');
const ago = (agoMs: number) => new Date(nowMs - agoMs).toISOString();
const since = (agoMs: number) => ({ unneededSince: ago(agoMs) });
const numbersOf = (manifests: readonly ManifestRecord[]) =>
  manifests.map(({ digest }) => Number(`0x${digest.slice('sha256:'.length)}`));

/** Returns the numbers of the unreachable manifests. Each has been unreferenced for 31 days unless the row says otherwise. */
function unreachable(all: readonly ManifestRecord[], more: Partial<MarkInput> = {}): number[] {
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

describe('garbage collection', () => {
  const rows: { name: string; manifests: ManifestRecord[]; more?: Partial<MarkInput>; goes: number[] }[] = [
    { name: 'deletes an untagged image', manifests: [recordOf(factsOf(1))], goes: [1] },
    { name: 'keeps a tagged image', manifests: [recordOf(factsOf(1))], more: { tags: [tag(1)] }, goes: [] },
    {
      name: 'deletes an image that is tagged only in another repository',
      manifests: [recordOf(factsOf(1))],
      more: { tags: [tag(1, 'team')] },
      goes: [1],
    },
    {
      name: 'keeps an image that was referenced an hour ago',
      manifests: [recordOf(factsOf(1), since(HOUR_MS))],
      goes: [],
    },
    {
      name: 'deletes an image that was referenced an hour ago if there is no grace period',
      manifests: [recordOf(factsOf(1), since(HOUR_MS))],
      more: { graceMs: 0 },
      goes: [1],
    },
    {
      name: 'keeps the children of a tagged index, including nested ones',
      manifests: [recordOf(indexOf(1, 2, 3)), recordOf(indexOf(2, 4)), ...[3, 4, 5].map((n) => recordOf(factsOf(n)))],
      more: { tags: [tag(1)] },
      goes: [5],
    },
    {
      name: 'keeps the children of an index that was referenced recently',
      manifests: [recordOf(indexOf(1, 2), since(1)), recordOf(factsOf(2))],
      goes: [],
    },
    { name: 'deletes a signature together with its image', manifests: [recordOf(factsOf(1)), referrer], goes: [1, 7] },
    {
      name: 'keeps the signature of a tagged image',
      manifests: [recordOf(factsOf(1)), referrer],
      more: { tags: [tag(1)] },
      goes: [],
    },
    { name: 'deletes a signature whose image was never pushed', manifests: [referrer], goes: [7] },
    {
      name: 'keeps an image that a version uses, in any repository',
      manifests: [recordOf(factsOf(1)), recordOf(factsOf(1), upstream), recordOf(factsOf(2))],
      more: { uses: [{ image: 'team/app:1', resolvedImage: `team/app@${digestOf(1)}` }] },
      goes: [2],
    },
    {
      name: 'keeps an image that a container uses by digest',
      manifests: [recordOf(factsOf(1))],
      more: { uses: [{ image: `team/app:1@${digestOf(1)}` }] },
      goes: [],
    },
    {
      name: 'deletes an upstream image after seven days',
      manifests: [
        recordOf(factsOf(1), { ...upstream, ...since(6 * DAY_MS) }),
        recordOf(factsOf(2), { ...upstream, ...since(8 * DAY_MS) }),
      ],
      goes: [2],
    },
  ];
  it('deletes the image of an upstream tag a month after the tag was last resolved', () => {
    const manifests = [1, 2].map((number) => recordOf(factsOf(number), upstream));
    const tags = [tag(1, upstream.repository, 29 * DAY_MS), tag(2, upstream.repository, 31 * DAY_MS)];
    expect(unreachable(manifests, { tags })).toEqual([2]);
  });

  it.each(rows)('$name', ({ manifests, more, goes }) => {
    expect(unreachable(manifests, more)).toEqual(goes);
  });
});

it('reports records whose unneededSince is out of date, and starts the grace period only once it is set', () => {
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

it('lists every blob to keep, with the repositories that reference it', () => {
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
