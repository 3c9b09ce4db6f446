import type { Digest } from '../../../protocol/digest.ts';
import { type BlobClaim, HiddenBlob } from '../../../protocol/schemas/images/image.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';

/** Hides a private blob from the registry before its owner's record exists, and after that record is deleted. */
export const hiddenBlobRecords = defineRecordKind({
  name: 'hiddenblobs',
  schema: HiddenBlob,
  path: (digest: Digest) => digest,
  idOf: ({ digest }) => [digest] as const,
  retention: { maxAgeMs: 7 * 24 * 3_600_000, maxCount: 10_000 },
});

/** Returns the write that hides a private blob. With `isDeleted`, every host also removes its copy. */
export const hideBlob = (digest: Digest, isDeleted: boolean, claim?: BlobClaim): Write => ({
  key: hiddenBlobRecords.key(digest),
  value: { digest, isDeleted, ...(claim && { claim }) },
});
