import type { MemberRecord } from '../../../../../protocol/schemas/foundation/member.ts';
import type { CatalogRecord } from '../../../../foundation/mesh/core/records/record.ts';
import { migrateSaved, migrateValue } from '../../../../foundation/migrations/core/migrate.ts';
import { newRecords } from './restored-records.ts';

/** Converts a saved catalog for the first member of a new mesh. Records keep their timestamps, because no other member has them. */
export function migratedRecords(saved: readonly CatalogRecord[], member: MemberRecord): CatalogRecord[] {
  const entries = saved.flatMap(({ key, value, deleted }) =>
    deleted ? [] : { key, value: migrateValue(key, JSON.parse(value)) },
  );
  // A backup of the mesh has the data of every volume.
  const values = new Map([...entries, ...migrateSaved(entries, () => true)].map(({ key, value }) => [key, value]));
  const kept = saved.flatMap((record) => {
    if (!values.has(record.key)) return record;
    const value = values.get(record.key);
    return value === undefined ? [] : { ...record, value: JSON.stringify(value) };
  });
  for (const { key } of saved) values.delete(key);
  return [
    ...kept,
    ...newRecords(
      [...values].map(([key, value]) => ({ key, value })),
      member,
    ),
  ];
}
