import type { Digest } from '../../../protocol/digest.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { upstreamOf } from '../../../protocol/images/image-reference.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { nameSome } from '../../foundation/hosts/core/name-some.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { createPacer } from '../../foundation/lib/pacer.ts';
import type { BlobReferences } from '../blobs/blob-references.ts';
import type { BlobsServices } from '../blobs/index.ts';

/** Names the repositories whose pushed images need a blob that only this host has. */
export async function findLastImages(
  { lastReplicas, clock }: Pick<BlobsServices, 'lastReplicas'> & { readonly clock: Clock },
  references: BlobReferences,
  hostId: HostId,
  signal: AbortSignal,
): Promise<Message[]> {
  const pace = createPacer(clock);
  const byRepository = new Map<string, Digest[]>();
  for (const repository of references.repositories().filter((name) => upstreamOf(name) === undefined)) {
    await pace();
    byRepository.set(repository, [...references.blobsIn(repository).keys()]);
  }
  const { digests, advice } = await lastReplicas.on(hostId, [...byRepository.values()].flat(), signal);
  const names = [...byRepository].flatMap(([name, own]) => (own.some((digest) => digests.has(digest)) ? name : []));
  return names.length === 0 ? [] : [msg('images.last-copies', { names: nameSome(names), advice })];
}
