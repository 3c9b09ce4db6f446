import { formatAge, formatDateTime } from '../format/time.ts';
import { nowMs } from '../store/clock.ts';
import { language } from '../text/text.ts';

/** Shows the time since a timestamp, with the exact time in a tooltip. */
export function Age({ at }: { readonly at: string | undefined }) {
  if (at === undefined) return null;
  return (
    <time class="nowrap" dateTime={at} title={formatDateTime(at, language.value)}>
      {formatAge(at, nowMs.value, language.value)}
    </time>
  );
}
