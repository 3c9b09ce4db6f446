import { expect, it } from 'vitest';
import { createMask, maskText } from '../../../../agent/stacks/deploys/core/review/mask.ts';

it.each([
  ['MODE', 'fast', 'fast'],
  ['DB_PASSWORD', 'fast', '(hidden)'],
  ['A', 'abc', '(hidden)'],
  ['A', 'x-from a variable-y', 'x-(hidden)-y'],
  ['URL', 'postgres://app:p@ss@db/shop', 'postgres://app:(hidden)@db/shop'],
  ['URL', 'redis://:word@db', 'redis://:(hidden)@db'],
  ['URL', 'app:word@tcp(db)/shop', 'app:(hidden)@tcp(db)/shop'],
  ['URL', 'https://db/?token=word', '(hidden)'],
  ['USERS', 'al:$apr1$H6usk$IgXLP', '(hidden)'],
  ['', 'redis-server --port 1 --requirepass "two words"', 'redis-server --port 1 --requirepass (hidden)'],
  ['', 'mysql -pword', 'mysql -p (hidden)'],
  ['', 'sh -c PGPASSWORD=word psql', 'sh -c (hidden)'],
])('shows %s=%s from a Compose file as %s', (name, text, shown) => {
  expect(maskText(createMask(['abc', 'from a variable'], [text]), text, name)).toBe(shown);
});

it('hides words that no Compose file has, as those of env files and manual edits', () => {
  expect(maskText(createMask([], ['command: serve']), 'serve hunter2 8080 debug')).toBe('serve (hidden) 8080 debug');
});
