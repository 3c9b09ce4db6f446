import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { formatDuration } from '../../../../protocol/units.ts';
import type { Finding, Outage } from './state.ts';

/** How outages end, the soonest first. */
const ENDS = ['replaced', 'failover', 'uncertain', 'host-returns'];

/** Checks whether an outage may last until the host returns. */
export const isLasting = ({ estimatedMs }: Outage): boolean => estimatedMs === undefined;

/** Sorts outages, the shortest first. */
export const byLength = (a: Outage, b: Outage): number =>
  (a.estimatedMs ?? Number.MAX_SAFE_INTEGER) - (b.estimatedMs ?? Number.MAX_SAFE_INTEGER) ||
  ENDS.indexOf(a.until) - ENDS.indexOf(b.until);

export function lengthOf({ until, estimatedMs }: Outage): Message {
  if (estimatedMs !== undefined) return msg('whatif.for-about', { time: formatDuration(estimatedMs) });
  return until === 'uncertain' ? msg('whatif.maybe-until-return') : msg('whatif.until-return');
}

/** Returns the fields of a finding that follow from an outage. One that ends by itself is only a warning. */
export function during(outage: Outage): Pick<Finding, 'severity' | 'until' | 'estimatedMs' | 'remedy'> {
  const { until, estimatedMs, remedy } = outage;
  return estimatedMs === undefined
    ? { severity: 'critical', until, remedy }
    : { severity: 'warning', until, estimatedMs, remedy };
}
