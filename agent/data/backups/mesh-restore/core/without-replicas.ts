import { msg } from '../../../../../protocol/messages/message.ts';
import { EMPTY_VIEW, overlay } from '../../../../foundation/catalog/core/overlay.ts';
import { copyRecords, databaseRecords, volumeRecords } from '../../../../storage/volumes/records.ts';
import { readStack } from '../../../../workloads/apps/core/stacks.ts';
import { appRecords, stackRecords, versionRecords } from '../../../../workloads/apps/records.ts';
import { secretVersionRecords } from '../../../../workloads/secrets/records.ts';
import { haDatabasesOf, singleServerWrites } from '../../../databases/ha/core/single-servers.ts';
import type { RestoreInput } from './restore-input.ts';

const readKinds = [
  stackRecords,
  databaseRecords,
  appRecords,
  versionRecords,
  volumeRecords,
  copyRecords,
  secretVersionRecords,
];

/** Turns highly available databases into single servers, because a restored mesh has one host and one copy of their data. */
export function withoutReplicas(input: RestoreInput): RestoreInput {
  const live = input.records.filter(({ key, deleted }) => !deleted && readKinds.some((kind) => kind.owns(key)));
  const view = overlay(
    EMPTY_VIEW,
    live.map(({ key, value }) => ({ key, value: JSON.parse(value) })),
  );
  const databases = haDatabasesOf(view);
  const changed = new Map(
    databases.flatMap((each) => singleServerWrites(view, each, input.hash)).map(({ key, value }) => [key, value]),
  );
  const records = input.records.flatMap((record) => {
    if (!changed.has(record.key)) return record;
    const value = changed.get(record.key);
    return value ? { ...record, value: JSON.stringify(value) } : [];
  });
  // These records have the IDs of stacks.
  const notes = databases.map(({ stack, name }) =>
    msg('ha.restored-single', { database: `${readStack(view, stack)?.name ?? stack}/${name}` }),
  );
  return { ...input, records, notes: [...input.notes, ...notes] };
}
