import { msg } from '../../../protocol/messages/message.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { timeToExpiryMs, waitsForAllMembers } from './core/expiry.ts';

/** A host that is away for a shorter time is probably being repaired, and has its own problem. */
const EXPIRY_WAIT_MS = 24 * 3_600_000;

/** Finds the stacks whose time to live, or time in the bin, ended a day ago, and that still wait for an absent member. */
export function* findWaitingExpiries({ records, view, ageMs }: CheckedState): Generator<Finding> {
  const alive = view.aliveIds();
  const hosts = view.memberIds().flatMap((hostId) => (alive.includes(hostId) ? [] : view.nameOf(hostId)));
  const [host] = hosts;
  if (host === undefined) return;
  for (const { value: record } of records.listReadable(stackRecords.prefix())) {
    const stack = record.name;
    const overdueMs = -timeToExpiryMs(records, stack, (start) => Date.parse(start) + ageMs(start));
    if (overdueMs < EXPIRY_WAIT_MS || !waitsForAllMembers(record)) continue;
    yield {
      kind: 'stack.expiry-waiting',
      stack,
      message: msg('stacks.expiry-waiting', { stack, hosts }),
      advice: msg('problems.start-host'),
      next: { operation: 'getHost', params: { host } },
      lastResort: {
        message: msg('problems.remove-if-lost', { host }),
        action: { operation: 'removeHost', params: { host }, body: {} },
      },
    };
  }
}
