import { expect, it } from 'vitest';
import { findTargets } from '../../../console/shell/search/find-targets.ts';

const targets = [
  ...['shop/old-web', 'shop/webhooks', 'shop/web'].map((name) => ({ name, kind: 'Apps', href: '' })),
  { name: 'h1', kind: 'Hosts', href: '', keywords: '10.0.0.1' },
];

it.each([
  [' WEB ', ['shop/web', 'shop/webhooks', 'shop/old-web']],
  ['app old', ['shop/old-web']],
  ['10.0', ['h1']],
  ['.*', []],
])('searching for "%s" finds %j', (query, names) => {
  expect(findTargets(targets, query).map(({ name }) => name)).toEqual(names);
});

it('keeps the best match when it limits the results', () => {
  const many = Array.from({ length: 100 }, (_, index) => ({ name: `web-${index}`, kind: '', href: '' }));
  const found = findTargets([...many, ...targets], 'web');
  expect(found).toHaveLength(30);
  expect(found[0]?.name).toBe('shop/web');
});
