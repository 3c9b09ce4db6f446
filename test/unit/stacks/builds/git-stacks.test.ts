import { expect, it } from 'vitest';
import { mergeSettings } from '../../../../agent/stacks/builds/git-stacks/core/connections.ts';
import { withHead } from '../../../../agent/stacks/builds/git-stacks/core/heads.ts';
import { maskValues } from '../../../../agent/stacks/builds/git-stacks/core/mask-values.ts';
import type { PushState } from '../../../../agent/stacks/deploys/git-records.ts';
import { formatMessage, msg, verbatim } from '../../../../protocol/messages/message.ts';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';

const empty: PushState = { stack: 'shop', uid: '1', pushes: [], deliveries: [] };
const head = (digit: string) => ({ ref: 'refs/heads/main', commit: digit.repeat(40) });

it.each([
  ['https://git.test/other.git', true],
  ['https://evil.test/shop.git', false],
  ['http://git.test/shop.git', false],
])('keeps the token when the URL becomes %s: %s', (url, isKept) => {
  const before = { url: 'https://git.test/shop.git', branch: 'old', auth: { type: 'token', secret: 'git' } } as const;
  expect(mergeSettings('shop', before, { url, branch: null })).toEqual({ url, auth: isKept ? before.auth : undefined });
});

it('applies the answer of a repository to no push or delivery that has arrived since the question', () => {
  const push: Push = {
    id: 'op_1',
    ...head('2'),
    trigger: 'manual',
    state: 'queued',
    notices: [],
    builds: [],
    createdAt: '',
  };
  const pushed = { ...empty, pushes: [push] };
  expect(withHead(pushed, empty, head('1'))).toEqual({ state: pushed });
  const deliveries: PushState['deliveries'] = [{ id: 'a', refs: [head('1').ref], receivedAt: '', state: 'pending' }];
  expect(withHead({ ...empty, deliveries }, empty, head('1')).state.deliveries).toEqual(deliveries);
});

it.each(['Correct-Horse', 'correct-horse', 'Correct-Ho…'])('masks a variable that an error quotes as %s', (quoted) => {
  const message = msg('common.lines', { lines: [verbatim(`port 80: ${quoted}`)] });
  const values = Object.entries({ PORT: '80', PART: 'Horse', KEY: 'Correct-Horse' });
  expect(formatMessage(maskValues(message, values))).toBe(`port 80: \${KEY}`);
});
