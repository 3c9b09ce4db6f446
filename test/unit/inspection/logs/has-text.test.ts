import { expect, it } from 'vitest';
import { hasText } from '../../../../agent/inspection/logs/has-text.ts';

it.each([
  ['\u001b[31mred 130\u001b[0m plain', '130 plain', true],
  ['\u001b[31mred\u001b[0m', '31m', false],
  ['see \u001b]8;;https://x.test\u001b\\link\u001b]8;;\u0007\u001b(B!', 'see link!', true],
  ['red 130 plain', '130  plain', false],
])('a filter ignores colour codes: %j contains %j', (line, text, isFound) => {
  expect(hasText(line, text)).toBe(isFound);
});
