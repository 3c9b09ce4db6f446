import type { HostId } from '../../../../../protocol/ids.ts';
import type { RestoreRecord } from '../../../../../protocol/schemas/data/backups/mesh-restore.ts';
import type { MemberRecord } from '../../../../../protocol/schemas/foundation/member.ts';
import { isActive } from '../../../../../protocol/workloads/run-state.ts';
import { accessTokenRecords, memberRecords } from '../../../../foundation/access/records.ts';
import type { AnyRecordKind, RecordKey } from '../../../../foundation/catalog/core/record-kind.ts';
import type { Write } from '../../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../../foundation/catalog/records.ts';
import { evictionRecords, hostIntentRecords } from '../../../../foundation/hosts/records.ts';
import { newCatalog } from '../../../../foundation/mesh/core/records/catalog.ts';
import { draft } from '../../../../foundation/mesh/core/records/draft.ts';
import { parseHistoryKey } from '../../../../foundation/mesh/core/records/keys.ts';
import type { CatalogRecord } from '../../../../foundation/mesh/core/records/record.ts';
import { restoreRecord, runRecords, stackRecords } from '../../../../workloads/apps/records.ts';

/** Parses the live records of one kind. */
export const valuesOf = <T>(records: readonly CatalogRecord[], kind: { owns(key: string): key is RecordKey<T> }): T[] =>
  records.filter(({ key, deleted }) => !deleted && kind.owns(key)).map(({ value }) => JSON.parse(value));

/** Returns the first catalog of a mesh that is restored on the host `member`. Unknown kinds and fields are kept. */
export function restoredRecords(
  { records, backedUpAt }: { readonly records: readonly CatalogRecord[]; readonly backedUpAt: string },
  member: MemberRecord,
  kinds: readonly AnyRecordKind[],
): CatalogRecord[] {
  const self = member.hostId as HostId;
  const restoredAt = member.joinedAt;
  const keys = new Set(records.map(({ key }) => key));
  const stillAwaited = valuesOf(records, restoreRecord)
    .flatMap(({ isWaiting, hosts }) => (isWaiting ? hosts : []))
    .filter(({ hostId }) => !keys.has(memberRecords.key(hostId)));
  const hosts = [...valuesOf(records, memberRecords), ...stillAwaited]
    .map(({ hostId, name, worker }) => ({ hostId: hostId as HostId, name, ...(worker && { worker }) }))
    .filter(({ hostId }) => !keys.has(evictionRecords.key(hostId)));
  const restore: RestoreRecord = { backedUpAt, restoredAt, hosts, isWaiting: true };
  const writes = [
    { key: memberRecords.key(self), value: member },
    { key: restoreRecord.key(), value: restore },
  ];
  const dropped = kinds.filter(({ isDroppedByRestore }) => isDroppedByRestore);
  return [...records.flatMap((record) => restored(record, restoredAt, dropped) ?? []), ...newRecords(writes, member)];
}

/** Returns records that the first member writes as it joins. */
export function newRecords(writes: readonly Write[], { hostId, joinedAt }: MemberRecord): readonly CatalogRecord[] {
  const texts = writes.map(({ key, value }) => ({ key, value: JSON.stringify(value) }));
  const drafted = draft(newCatalog(), texts, hostId as HostId, Date.parse(joinedAt));
  if (!drafted.ok) throw new Error(`the initial catalog records are invalid: ${drafted.key}: ${drafted.reason}`);
  return drafted.records;
}

function restored(record: CatalogRecord, at: string, dropped: readonly AnyRecordKind[]): CatalogRecord | undefined {
  const key = parseHistoryKey(record.key)?.of ?? record.key;
  if (dropped.some((kind) => kind.owns(key))) return undefined;
  if (record.deleted) return record;
  const value = JSON.parse(record.value);
  const changed = (fields: object) => ({ ...record, value: JSON.stringify({ ...value, ...fields }) });
  if (accessTokenRecords.owns(key) && (value.type === 'session' || value.hostId !== undefined)) return undefined;
  // The run may have started since, and must not start twice.
  if (runRecords.owns(key) && isActive(value)) return undefined;
  // A push goes on, because it plans again after the restore.
  if (operationRecords.owns(key) && value.state === 'running' && value.kind !== 'push')
    return changed({ state: 'superseded', finishedAt: at });
  if (hostIntentRecords.owns(key)) return changed({ drain: undefined, reboot: undefined });
  // The time to live may have been extended since, and expiry deletes volumes.
  if (stackRecords.owns(key) && value.deploys)
    return changed({ deploys: { ...value.deploys, expiresAt: undefined, temporarySince: undefined } });
  return record;
}
