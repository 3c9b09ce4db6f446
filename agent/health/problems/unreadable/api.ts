import type { UnreadableRecord } from '../../../../protocol/schemas/health/unreadable-record.ts';

/** What routes use of the records that this member cannot read. Each function throws `not-found` for any other record. */
export interface UnreadableRecordsApi {
  readonly unreadableRecords: {
    get(key: string): UnreadableRecord;
    /** @throws ShoalError conflict, which says what follows, unless `isForced` is set */
    delete(key: string, options: { readonly isForced: boolean; readonly actorId: string }): Promise<void>;
  };
}
