import { expect, it } from 'vitest';
import { BoundedLog, LOG_LENGTH_MAX } from '../../../../agent/stacks/builds/core/bounded-log.ts';
import { limits } from '../../../../protocol/limits.ts';

it('keeps the start and the end of 1 GB of output, in a size that fits into a call', () => {
  const log = new BoundedLog();
  log.append('first\n');
  const chunk = '\u0001'.repeat(1_000_000);
  for (let count = 0; count < 1_000; count++) log.append(chunk);
  log.append('error\n');
  const text = log.complete();
  expect([text.slice(0, 6), text.slice(-6), text.startsWith(log.text)]).toEqual(['first\n', 'error\n', true]);
  expect(text.match(/(\d+) characters omitted/)?.[1]).toBe('999400012');
  expect(text.length).toBeLessThan(LOG_LENGTH_MAX);
  expect(JSON.stringify(text).length).toBeLessThan(limits.callBodyBytes);
});
