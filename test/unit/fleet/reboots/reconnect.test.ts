import { expect, it } from 'vitest';
import { ApiError } from '../../../../agent/cli/cli-error.ts';
import { reconnecting } from '../../../../agent/cli/client/reconnect.ts';
import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';

it('keeps following through a member that is not ready, if it is expected to restart', async () => {
  const first = (extraWaitMs: number) => {
    let attempts = 0;
    async function* open() {
      if (attempts++ === 0) throw new ApiError(problemOf('not-ready', verbatim('starting')));
      yield 'event';
    }
    return reconnecting(open, new AbortController().signal, () => extraWaitMs).next();
  };
  await expect(first(0)).rejects.toThrow('starting');
  expect((await first(1_000)).value).toBe('event');
});
