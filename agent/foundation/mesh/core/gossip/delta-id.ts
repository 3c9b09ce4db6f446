import { isSuspect } from '../../../../../protocol/foundation/host-status.ts';
import type { Delta } from '../messages.ts';

/**
 * Derives a delta's id from its content, so that equal deltas from different members are deduplicated and a wrong id is
 * detected. The id of a suspicion includes the accuser, because each accuser counts as a confirmation.
 */
export function deltaId(delta: Delta): string {
  switch (delta.kind) {
    case 'liveness': {
      const { hostId, incarnation, status, by } = delta.update;
      const id = `l/${hostId}/${incarnation}/${status}`;
      return isSuspect(status) ? `${id}/${by}` : id;
    }
    case 'host':
      return `h/${delta.record.hostId}/${delta.record.incarnation}/${delta.record.sequence}`;
    case 'catalog':
      return `c/${delta.records[0]?.hlc ?? ''}-${delta.records.length}`;
  }
}
