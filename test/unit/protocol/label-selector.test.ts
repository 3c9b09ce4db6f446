import { expect, test } from 'vitest';
import { parseSelector } from '../../../protocol/workloads/label-selector.ts';

const labels = { tier: 'web', 'example.com/env': 'test' };

test.for([
  'tier=web',
  'tier == web',
  'tier!=db',
  'team!=red',
  'tier',
  '!constructor',
  'tier in (db, web), example.com/env=test',
  'team notin (a,b)',
])('%s matches', (text) => expect(parseSelector(text)?.(labels)).toBe(true));

test.for(['tier=db', 'tier=web,team', '!tier', 'tier notin (db,web)', 'team in (red)'])('%s does not match', (text) =>
  expect(parseSelector(text)?.(labels)).toBe(false),
);

test.for(['', ' ', 'tier=web,', 'tier!=', '=web', 'tier in ()', 'tier in (a', 'tier=a b'])('"%s" is invalid', (text) =>
  expect(parseSelector(text)).toBeUndefined(),
);
