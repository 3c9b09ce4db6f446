import type { ProblemKind } from '../../../protocol/health/problem-kinds.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { fromDetail } from '../../../protocol/messages/message.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { eventKinds } from '../../foundation/events/records.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';
import { hasUnexaminedFailover } from '../../storage/volumes/core/old-copies.ts';
import { RECENT_MS } from './problem-list.ts';

/** The failures that leave nothing in the catalog but an event. */
const kindsByEvent = new Map<string, ProblemKind>([
  ['git.disconnected', 'deploy.failed'],
  ['reboot-window.blocked', 'maintenance.failed'],
  ['volume.failed-over', 'volume.failed-over'],
  ['volume.failover-blocked', 'volume.failover-blocked'],
  ['volume.fenced', 'volume.fenced'],
]);

/** Returns the check that lists these events for an hour. */
export function createEventCheck(catalog: Catalog) {
  const indexes = eventKinds.map(
    (records) => new RecordIndex(catalog, records.prefix(), ({ kind }) => (kindsByEvent.has(kind) ? [kind] : [])),
  );
  return function* ({ ageMs, records }: CheckedState): Generator<Finding> {
    for (const [eventKind, kind] of kindsByEvent)
      for (const { value: event } of indexes.flatMap((index) => index.get(eventKind))) {
        const { id: key, at, stack, host } = event;
        const message = fromDetail({ detail: event.message, codedDetail: event.codedMessage });
        // The problem of the standby says the same for as long as it applies.
        const isCovered = kind === 'volume.failover-blocked' || kind === 'volume.fenced';
        const isOver =
          ageMs(at) > RECENT_MS ||
          isCovered ||
          (kind === 'volume.failed-over' && !hasUnexaminedFailover(records, stack ?? ''));
        yield { kind, key, at, stack, hostId: host as HostId | undefined, message, isOver };
      }
  };
}
