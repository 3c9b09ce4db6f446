import { expect, it } from 'vitest';
import { mainUrl } from '../../../protocol/stacks/main-url.ts';

it.each([
  [[], undefined],
  [['tcp://10.0.0.1:5432', 'tcp://10.0.0.2:5432'], 'tcp://10.0.0.1:5432'],
  [['http://10.0.0.1', 'https://10.0.0.1'], 'https://10.0.0.1'],
  [['https://10.0.0.1', 'https://[::1]', 'https://*.a.test', 'http://1.test', 'https://1.test'], 'https://1.test'],
])('the main URL of %j is %s', (urls, expected) => {
  expect(mainUrl({ urls })).toBe(expected);
});
