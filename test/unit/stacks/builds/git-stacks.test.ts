import { expect, it } from 'vitest';
import { mergeSettings } from '../../../../agent/stacks/builds/git-stacks/core/connections.ts';
import { maskValues } from '../../../../agent/stacks/builds/git-stacks/core/mask-values.ts';
import { planCheck, withCheck } from '../../../../agent/stacks/builds/triggers/core/plan-check.ts';
import type { TriggerState } from '../../../../agent/stacks/deploys/trigger-records.ts';
import { formatMessage, msg, verbatim } from '../../../../protocol/messages/message.ts';

const empty: TriggerState = { stack: 'shop', uid: '1', deliveries: [] };
const url = 'https://git.test/shop.git';
const tags = (count: number) =>
  Array.from({ length: count }, (_, n) => ({ ref: `refs/tags/v${n}`, commit: 'a'.repeat(40) }));

it.each([
  ['https://git.test/other.git', true],
  ['https://evil.test/shop.git', false],
  ['http://git.test/shop.git', false],
])('keeps the token when the URL becomes %s: %s', (next, isKept) => {
  const before = { url, branch: 'old', auth: { type: 'token', secret: 'git' } } as const;
  expect(mergeSettings('shop', before, { url: next, branch: null })).toEqual({
    url: next,
    auth: isKept ? before.auth : undefined,
  });
});

it('lets a stack follow one branch or one tag pattern', () => {
  expect(mergeSettings('shop', { url, branch: 'main' }, { tag: 'v*' })).toEqual({ url, tag: 'v*' });
  expect(mergeSettings('shop', { url, tag: 'v*' }, { branch: 'main' })).toEqual({ url, branch: 'main' });
  for (const changes of [{ branch: 'release/*' }, { branch: 'main', tag: 'v*' }])
    expect(() => mergeSettings('shop', { url }, changes)).toThrow('one line of commits');
});

const deliveries: TriggerState['deliveries'] = [{ id: 'a', refs: ['refs/tags/v0'], receivedAt: '', state: 'pending' }];

it('applies the answer of a repository to no delivery that has arrived since the question', () => {
  const check = planCheck({ git: { url, tag: 'v*' } }, tags(1), empty);
  expect(withCheck({ ...empty, deliveries }, check, tags(1)).deliveries).toEqual(deliveries);
});

it('reports the old tags of a pattern only to a stack, and new ones to a definition a few at a time', () => {
  const git = { url, tag: 'v*' };
  const check = (count: number, state = empty) => planCheck({ git, definition: 'web' }, tags(count), state);
  expect([planCheck({ git }, tags(20), empty).moved.length, check(20).moved.length]).toEqual([20, 0]);
  const second = check(30, { ...empty, seen: check(20).seen });
  expect([second.moved.length, check(30, { ...empty, seen: second.seen }).moved.length]).toEqual([8, 2]);
  expect(check(5_000, { ...empty, deliveries })).toMatchObject({ moved: tags(1), seen: { heads: [] } });
});

it.each(['Correct-Horse', 'correct-horse', 'Correct-Ho…'])('masks a variable that an error quotes as %s', (quoted) => {
  const message = msg('common.lines', { lines: [verbatim(`port 80: ${quoted}`)] });
  const values = Object.entries({ PORT: '80', PART: 'Horse', KEY: 'Correct-Horse' });
  expect(formatMessage(maskValues(message, values))).toBe(`port 80: \${KEY}`);
});
