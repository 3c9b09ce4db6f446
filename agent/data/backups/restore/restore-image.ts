import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { CommandContext, CommandResult } from '../../../foundation/catalog/api.ts';
import { blobsOf } from '../../../images/registry/core/sizes.ts';
import { receiveBlob } from '../../../images/registry/receive-image.ts';
import { backupRecords } from '../../../storage/archives/records.ts';
import { openImageBlobs } from '../targets/manifests.ts';
import type { RestoreDeps } from './deps.ts';

/** Shorter than the duration of a lease. */
const LEASE_RENEWAL_MS = 30_000;

/** Stores the blobs of an image that no host has, and then records the image as a push does. It can be repeated. */
export async function restoreImage(
  deps: RestoreDeps,
  { kind: _, backup, ...push }: CommandOf<'image.restore'>,
  { actor, signal }: CommandContext,
): Promise<CommandResult> {
  const { records, blobs, runner, clock, log } = deps;
  const { replication } = deps.meshBlobs;
  const { manifest } = push;
  const digests = blobsOf(manifest).map(({ digest }) => digest);
  const lease = () => replication.find(digests, true);
  const renew = () => void lease().catch((error: unknown) => log.warn({ error }, 'could not lease a blob'));
  using _leases = { [Symbol.dispose]: clock.every(LEASE_RENEWAL_MS, renew) };
  const held = await lease();
  const wanted = new Set(digests.filter((digest) => !held.has(digest)));
  const record = records.get(backupRecords.key(backup.stack, backup.id));
  if (record !== undefined) {
    for await (const { digest, sizeBytes, content } of openImageBlobs(deps, record, [...wanted], signal)) {
      wanted.delete(digest);
      await receiveBlob(blobs, { digest, sizeBytes }, content);
      replication.leaseBriefly(digest);
      await lease();
      await replication.replicate({ digest, sizeBytes });
    }
  }
  if (wanted.size > 0)
    throw new ShoalError('conflict', msg('restores.image-missing', { image: `${push.repository}@${manifest.digest}` }));
  return runner.run({ kind: 'image.push', ...push }, { actor, signal });
}
