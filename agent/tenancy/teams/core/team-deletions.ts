import { allowListDeletion } from '../../../foundation/access/core/allow-lists.ts';
import { membershipRecords, ownerRecords } from '../../../foundation/access/records.ts';
import { requireReadable } from '../../../foundation/catalog/core/reading.ts';
import type { KeyPrefix } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { tokenRecords } from '../../../foundation/hosts/records.ts';
import { replicationRecords } from '../../../images/registry/records.ts';
import { quotaRecords } from '../../../workloads/apps/records.ts';
import { grantRecords, teamInvitationRecords } from '../records.ts';
import { ownedBy, releaseWrites } from './names.ts';

/*
 * A later team of the same name must get nothing from a deleted one. Some records, such as robots and notification channels, store
 * when their team was created, and their readers compare that. Those that store only the team's name are listed here.
 *
 * They are deleted with the team, and again when its name is used next. The second time covers what was written meanwhile,
 * for example a grant on the other side of a partition.
 */

/** Returns the writes that delete the records of a team and release its names. Check first that none of those is in use. */
export function teamDeletions(view: CatalogView, team: string, nowMs: number): Write[] {
  const prefixes: KeyPrefix<{ readonly team?: string }>[] = [
    membershipRecords.prefix(),
    teamInvitationRecords.prefix(team),
    grantRecords.prefix(team),
    quotaRecords.prefix(),
    tokenRecords.prefix(),
    replicationRecords.prefix(),
  ];
  requireReadable(view, ownerRecords);
  const records = prefixes.flatMap((prefix) => view.list(prefix)).filter(({ value }) => value.team === team);
  return lastWritePerKey([
    ...records.map(({ key }) => ({ key, value: undefined })),
    ...allowListDeletion(view, 'team', team),
    ...ownedBy(view, team).flatMap((each) => releaseWrites(view, each, nowMs)),
  ]);
}

/** Drops the writes that a later one of the same batch replaces. */
export const lastWritePerKey = (writes: readonly Write[]): Write[] => [
  ...new Map(writes.map((write) => [write.key, write])).values(),
];
