import { expect, it } from 'vitest';
import { imageTag } from '../../../../agent/stacks/builds/core/image-tag.ts';
import { byVersion, matchesRef, selectRef } from '../../../../agent/stacks/builds/core/refs.ts';

it.each([
  ['main', 'v1.2+rc', 'v1.2-rc'],
  ['feature/login', undefined, 'feature-login'],
  ['发布/1', undefined, '1'],
  ['发布', undefined, 'git'],
  ['x'.repeat(200), undefined, 'x'.repeat(118)],
])('tags an image of branch %s near tag %s', (branch, nearestTag, start) => {
  expect(imageTag({ ref: `refs/heads/${branch}`, commit: '0123456789', nearestTag }, 3)).toBe(`${start}-0123456-3`);
});

const refs = ['heads/main', 'heads/release/1', `heads/${'a'.repeat(200)}`, 'tags/main', 'tags/v9', 'tags/v10'].map(
  (name) => ({ ref: `refs/${name}` }),
);

it.each([
  ['v9', 'refs/tags/v9'],
  ['v*', 'refs/tags/v10'],
  ['main', 'refs/heads/main'],
  ['refs/tags/main', 'refs/tags/main'],
  ['deleted', undefined],
  ['mai*in', undefined],
  [`${'a*'.repeat(50)}b`, undefined],
])('selects a ref for the name %s', (name, expected) => {
  expect(selectRef(refs, name)?.ref).toBe(expected);
});

it.each([
  [{}, 3],
  [{ tag: 'v*' }, 2],
  [{ branch: 'r*/*', tag: 'v*' }, 3],
])('may follow with %j %i refs', (git, count) => {
  expect(refs.filter(({ ref }) => matchesRef(git, ref))).toHaveLength(count);
});

it('sorts tags by version', () => {
  const sorted = ['v1.9', 'v1.10', 'v2.0-rc1', 'v2.0', 'v2.0.1', 'v10'].map((ref) => ({ ref }));
  expect(sorted.toReversed().sort(byVersion)).toEqual(sorted);
});
