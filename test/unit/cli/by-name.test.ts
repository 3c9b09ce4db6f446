import { expect, it } from 'vitest';
import { byName } from '../../../agent/cli/view/by-name.ts';

it('orders names as a collator that reads numbers does', () => {
  const names = ['web-10-ab', 'web-2-zz', 'web', 'web2-1-a', 'api-1-9x', 'api-1-10', 'h10', 'h9', 'web-a'];
  expect(
    names
      .map((name) => ({ name }))
      .sort(byName)
      .map(({ name }) => name),
  ).toEqual(names.toSorted(new Intl.Collator('en', { numeric: true }).compare));
});
