import { expect, it } from 'vitest';
import { knownFixOf } from '../../../../agent/workloads/runtime/core/known-fix.ts';
import { msg } from '../../../../protocol/messages/message.ts';

it.each([
  [127, '/bin/sh: curl: not found', 'problems.fix-check-command'],
  [126, '/bin/sh: ./check: Permission denied', 'problems.fix-check-command'],
  [-1, 'exec: "curl": executable file not found in $PATH: unknown', 'problems.fix-check-command'],
  [1, 'no response', undefined],
])('a health check that exits with %i and prints "%s" has the fix %s', (code, output, fix) => {
  const result = msg('runtime.check-output', { code, output });
  const reason = msg('runtime.with-last-check', { text: msg('runtime.not-healthy-yet'), result });
  expect(knownFixOf(reason)?.code).toBe(fix);
});
