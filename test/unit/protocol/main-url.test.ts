import { expect, it } from 'vitest';
import { distinctUrls, mainUrl } from '../../../protocol/stacks/main-url.ts';

it.each([
  [[], undefined],
  [['tcp://10.0.0.1:5432', 'tcp://10.0.0.2:5432'], 'tcp://10.0.0.1:5432'],
  [['http://10.0.0.1', 'https://10.0.0.1'], 'https://10.0.0.1'],
  [['https://10.0.0.1', 'https://[::1]', 'https://*.a.test', 'http://1.test', 'https://1.test'], 'https://1.test'],
])('the main URL of %j is %s', (urls, expected) => {
  expect(mainUrl({ urls })).toBe(expected);
});

it('lists the same URL in a plan as after the deploy', () => {
  const urls = ['http://shop.test', 'https://shop.test', 'http://10.0.0.1', 'https://10.0.0.1'];
  expect(distinctUrls(urls)).toEqual(['https://shop.test', 'http://10.0.0.1']);
});
