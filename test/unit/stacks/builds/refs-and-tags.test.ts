import { expect, it } from 'vitest';
import { imageTag } from '../../../../agent/stacks/builds/core/image-tag.ts';
import { selectRef } from '../../../../agent/stacks/builds/core/refs.ts';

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
  [{}, undefined, 'refs/heads/main'],
  [{ tag: 'v*' }, undefined, 'refs/tags/v10'],
  [{ branch: 'r*/*', tag: 'v*' }, undefined, 'refs/heads/release/1'],
  [{}, 'v9', 'refs/tags/v9'],
  [{}, 'main', 'refs/heads/main'],
  [{}, 'refs/tags/main', 'refs/tags/main'],
  [{}, 'deleted', undefined],
  [{ branch: 'mai*in' }, undefined, undefined],
  [{ branch: `${'a*'.repeat(50)}b` }, undefined, undefined],
])('selects a ref for %j and the name %s', (git, name, expected) => {
  expect(selectRef(git, refs, name)?.ref).toBe(expected);
});
