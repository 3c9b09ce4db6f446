import { parseSleepAfter } from '../../../protocol/stacks/sleep.ts';
import { usageError } from '../cli-error.ts';
import { option } from './option.ts';

export const sleepAfterOption = () =>
  option(
    '--sleep-after <duration>',
    "Scale to zero after this time without HTTP requests, until the next one; or 'off'",
    (text) => {
      const ms = parseSleepAfter(text);
      if (ms === undefined) throw usageError(`invalid idle time '${text}': expected 10s to 168h, such as 15m, or off`);
      return ms;
    },
  );
