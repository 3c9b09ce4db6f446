import type { Message } from '../../../../../protocol/messages/message.ts';
import type { BackupTargetRecord } from '../../../../../protocol/schemas/data/backup-target.ts';
import type { BackupRecord, MeshBackupRecord } from '../../../../../protocol/schemas/data/backups/backup.ts';
import type { MemberRecord } from '../../../../../protocol/schemas/foundation/member.ts';
import type { CatalogRecord } from '../../../../foundation/mesh/core/records/record.ts';
import type { ResticSnapshot } from '../../places/restic/restic.ts';

/** What the first catalog of a restored mesh is made from. */
export interface RestoreInput {
  readonly records: readonly CatalogRecord[];
  /** The chosen backup, and then the earlier ones that the target has, newest first. */
  readonly meshes: readonly [MeshBackupRecord, ...MeshBackupRecord[]];
  /** The backups of stacks in the target, in the same order. */
  readonly stacks: readonly BackupRecord[];
  readonly target: BackupTargetRecord;
  /** Everything in the target. */
  readonly snapshots?: readonly ResticSnapshot[];
  /** True unless the user has chosen a backup. Databases then replay their archived log. */
  readonly isLatest?: boolean;
  /** The digests of the blobs that were restored. */
  readonly blobs: ReadonlySet<string>;
  readonly notes: readonly Message[];
  readonly member: MemberRecord;
  /** Returns the SHA-256 of a text in hex. */
  readonly hash: (text: string) => string;
}
