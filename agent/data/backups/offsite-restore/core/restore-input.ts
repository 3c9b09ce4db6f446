import type { Message } from '../../../../../protocol/messages/message.ts';
import type { BackupManifest } from '../../../../../protocol/schemas/data/backup-manifest.ts';
import type { BackupTargetRecord } from '../../../../../protocol/schemas/data/backup-target.ts';
import type { MemberRecord } from '../../../../../protocol/schemas/foundation/member.ts';
import type { CatalogRecord } from '../../../../foundation/mesh/core/records/record.ts';

/** What the first catalog of a restored mesh is made from. */
export interface RestoreInput {
  readonly records: readonly CatalogRecord[];
  /** The chosen backup, then the earlier ones of the same mesh that have what it lacks, newest first. */
  readonly manifests: readonly [BackupManifest, ...BackupManifest[]];
  readonly target: BackupTargetRecord;
  /** The digests of the blobs that were restored. */
  readonly blobs: ReadonlySet<string>;
  readonly notes: readonly Message[];
  readonly member: MemberRecord;
  /** Returns the SHA-256 of a text in hex. */
  readonly hash: (text: string) => string;
}
