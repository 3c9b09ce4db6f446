import { expect, it } from 'vitest';
import { maskQuotedOutput } from '../../../../agent/foundation/access/core/mask-output.ts';
import { textMaskOf } from '../../../../protocol/foundation/mask-text.ts';
import { msg, toDetail, verbatim } from '../../../../protocol/messages/message.ts';

const maskOf = (stack: string) => textMaskOf(stack === 'shop' ? [['TOKEN', 'hunter-22']] : []);
const reason = toDetail(msg('runtime.with-last-output', { reason: verbatim('exited'), output: 'refused hunter-22' }));

it.each([reason, { detail: reason.detail }])("masks a run and its attempts with its own stack's values: %j", (why) => {
  const runOf = (stack: string) => ({ stack, ...why, attempts: [why] });
  const masked = JSON.stringify(maskQuotedOutput({ items: [runOf('shop')] }, maskOf));
  expect(masked).toMatch(/exited; last output: refused \$\{TOKEN\}/);
  expect(masked).not.toContain('hunter');
  expect(maskQuotedOutput(runOf('blog'), maskOf)).toEqual(runOf('blog'));
});
