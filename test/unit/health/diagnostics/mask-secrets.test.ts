import { expect, it } from 'vitest';
import { createMask } from '../../../../agent/health/diagnostics/core/mask-secrets.ts';
import { english } from '../../../../protocol/messages/english.ts';

const mask = createMask([
  'hunter22',
  '22andmore',
  'a"b c/d&e',
  'USER=app\nKEY="from-an-env-file"',
  'abc',
  '0123456789abcdefghij',
]);

it.each([
  ['login with hunter22 failed', 'login with [removed] failed'],
  ['hunter22andmore!', '[removed]!'],
  ['{"error":"a\\"b c/d&e"}', '{"error":"[removed]"}'],
  ['GET /a%22b%20c%2Fd%26e', 'GET /[removed]'],
  ['invalid key from-an-env-file', 'invalid key [removed]'],
  ['truncated 0123456789abcdefg…', 'truncated [removed]…'],
  ['token shoal_Zm9vYmFyLWZvb2Jhci1mb29iYXI', 'token shoal_[removed]'],
  ['join shoal1.eyJmb28iOiJiYXIiLCJiYXoiOjF9', 'join shoal1.[removed]'],
  ['Authorization: Bearer abcdef.ghijkl.mnop', 'Authorization: Bearer [removed]'],
  ['postgres://app:p@ss@db/shop', 'postgres://[removed]@db/shop'],
  ['GET https://s3.test/a?X-Amz-Signature=f00 failed', 'GET https://s3.test/a?[removed] failed'],
  ['DB_PASSWORD=x1 {"apiKey": "x2"}', 'DB_PASSWORD=[removed] {"apiKey": "[removed]"}'],
  ['-----BEGIN PRIVATE KEY-----\\nMIIE\\n-----END', '-----BEGIN PRIVATE KEY-----[removed]-----END'],
])('masks %s', (text, expected) => {
  expect(mask(text)).toBe(expected);
});

it.each(['abc hunter2 0123456789', 'shoal_controller_failing_keys 0', 'cannot read the secret: not found'])(
  'keeps %s',
  (text) => {
    expect(mask(text)).toBe(text);
  },
);

it('masks the output of a container in every message that quotes it', () => {
  const quoting = Object.values(english).filter((template) => template.includes('{output}'));
  const texts = quoting.map((template) => template.replace('{output}', 'private').replaceAll(/\{\w+\}/g, '1'));
  expect(texts).not.toEqual([]);
  expect(texts.filter((text) => mask(text).includes('private'))).toEqual([]);
});
