import { expect, it } from 'vitest';
import { ApiError } from '../../../agent/cli/cli-error.ts';
import { problemOf } from '../../../protocol/foundation/problem.ts';
import { msg } from '../../../protocol/messages/message.ts';

const tag = { repository: 'shop/web', tag: 'v1' };

it.each([
  [msg('images.tag-immutable', tag), false],
  [msg('images.delete-immutable', tag), false],
  [msg('teams.grant-required', { team: 'shop', privilege: 'nfs', cluster: 'default' }), false],
  [msg('teams.owner-required'), true],
])('suggests another token only if that is the remedy for %j', (message, isSuggested) => {
  expect(new ApiError(problemOf('forbidden', message, '')).next.includes('token')).toBe(isSuggested);
});
