import Type from 'typebox';
import { ReleaseArchive, ReleaseId, releaseKey, unverified } from '../../../protocol/schemas/fleet/release.ts';
import { OperationIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import { resourceRecords } from '../../foundation/catalog/core/resource-records.ts';

/** The uploaded archives. Their content is in private blobs. */
export const archiveRecords = defineRecordKind({
  name: 'releases',
  schema: ReleaseArchive,
  path: (sha256: string) => sha256,
  idOf: ({ sha256 }) => [sha256] as const,
  topics: ['members'],
  isDroppedByRestore: true,
});

/** The pinned key. Without this record, any release is accepted. */
export const releaseKeyRecord = resourceRecords(releaseKey);

/** The release that workers follow: that of the last upgrade which has reached all members. It outlasts the operation. */
export const workerReleaseRecord = defineRecordKind({
  name: 'upgrades/workers',
  schema: Type.Object({ operationId: OperationIdSchema, release: ReleaseId, unverified }),
  isDroppedByRestore: true,
});
