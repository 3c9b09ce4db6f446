import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { CommandContext, CommandResult } from '../../../foundation/catalog/api.ts';
import { readImageBlobs, readManifest } from '../offsite/manifests.ts';
import { targetRecords } from '../offsite/records.ts';
import { repositoryOf } from '../offsite/target-keys.ts';
import type { StackBackupsDeps } from './deps.ts';

/** Shorter than the duration of a lease. */
const LEASE_RENEWAL_MS = 30_000;

/** Stores the blobs of an image that no host has, and then records the image as a push does. It can be repeated. */
export async function restoreImage(
  { records, restic, cipher, blobs, meshBlobs: { replication }, runner, clock, log }: StackBackupsDeps,
  { kind: _, target: name, snapshotId, ...push }: CommandOf<'image.restore'>,
  { actor, signal }: CommandContext,
): Promise<CommandResult> {
  const { manifest } = push;
  const digests = [manifest, manifest.config ?? [], manifest.layers].flat().map(({ digest }) => digest);
  const lease = () => replication.find(digests, true);
  const renew = () => void lease().catch((error: unknown) => log.warn({ error }, 'could not lease a blob'));
  using _leases = { [Symbol.dispose]: clock.every(LEASE_RENEWAL_MS, renew) };
  const held = await lease();
  const wanted = new Set(digests.filter((digest) => !held.has(digest)));
  const target = records.get(targetRecords.key({ name }));
  if (target !== undefined && wanted.size > 0) {
    const repository = repositoryOf(cipher, target);
    const { images } = await readManifest(restic, repository, snapshotId, signal);
    const bundles = images.filter((bundle) => bundle.blobs.some(({ digest }) => wanted.has(digest)));
    for await (const { digest, sizeBytes, content } of readImageBlobs(
      restic,
      repository,
      { images: bundles },
      signal,
    )) {
      if (!wanted.delete(digest)) continue;
      const { id } = await blobs.beginUpload();
      try {
        for await (const chunk of content) await blobs.append(id, chunk);
        await blobs.finishUpload(id, digest);
      } finally {
        await blobs.cancelUpload(id);
      }
      replication.leaseBriefly(digest);
      await lease();
      await replication.replicate({ digest, sizeBytes });
      if (wanted.size === 0) break;
    }
  }
  if (wanted.size > 0)
    throw new ShoalError(
      'conflict',
      msg('stack-backups.image-missing', { image: `${push.repository}@${manifest.digest}` }),
    );
  return runner.run({ kind: 'image.push', ...push }, { actor, signal });
}
