import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { Unreadable } from '../../../foundation/catalog/core/reading.ts';
import type { RecordKey } from '../../../foundation/catalog/core/record-kind.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import type { CatalogServices } from '../../../foundation/catalog/index.ts';
import type { EventsServices } from '../../../foundation/events/index.ts';
import type { HostsServices } from '../../../foundation/hosts/index.ts';
import { evictionRecords } from '../../../foundation/hosts/records.ts';
import { writtenMsOf } from '../../../foundation/mesh/core/records/retention.ts';
import type { UnreadableRecordsApi } from './api.ts';
import { consequenceOf } from './core/consequences.ts';

const DETAIL_MAX = 1_024;
const QUEUE_KEY = 'unreadable-records';

export interface UnreadableRecordsDeps
  extends Pick<CatalogServices, 'catalog' | 'steward'>,
    Pick<EventsServices, 'events'>,
    Pick<HostsServices, 'view'> {
  readonly hostId: HostId;
}

/** Shows and deletes unreadable records. The member that is asked does so itself, because a command could depend on the record. */
export function createUnreadableRecordsApi(deps: UnreadableRecordsDeps): UnreadableRecordsApi['unreadableRecords'] {
  const { catalog, steward, events, view, hostId } = deps;
  function find(key: string): Unreadable {
    const isKnown = catalog.stackNames.schemaOf(key) !== undefined;
    const reading = isKnown ? catalog.read(key as RecordKey<unknown>) : undefined;
    if (reading?.state === 'unreadable') return reading;
    throw new ShoalError('not-found', msg('records.not-unreadable', { key, host: view.nameOf(hostId) }));
  }
  return {
    get(key) {
      const { cause } = find(key);
      const record = catalog.record(key);
      return {
        key,
        cause: toDetail(cause, DETAIL_MAX),
        consequence: toDetail(consequenceOf(key), DETAIL_MAX),
        ...(record && {
          value: record.value,
          writtenAt: timestamp({ nowMs: writtenMsOf(record) }),
          writtenBy: view.nameOf(record.author),
        }),
      };
    },
    async delete(key, { isForced, actorId }) {
      await steward.change(QUEUE_KEY, () => {
        find(key);
        if (!isForced) throw new ShoalError('conflict', msg('records.confirm', { consequence: consequenceOf(key) }));
        // An eviction is never deleted, and needs no content.
        return [{ key, value: evictionRecords.owns(key) ? {} : undefined, isFinal: true, replacesUnreadable: true }];
      });
      events.record({ kind: 'record.deleted', actor: actorId, message: msg('records.deleted', { key }) });
    },
  };
}
