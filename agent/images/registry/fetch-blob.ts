import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Blobs } from '../blobs/blobs.ts';
import type { LocalBlobIndex } from '../blobs/replication/local-blob-index.ts';
import { copyTimeoutMs } from '../blobs/replication/replication.ts';
import type { Swarm } from '../blobs/swarm/swarm.ts';
import type { SizedBlob } from './core/sizes.ts';

export interface FetchBlobDeps {
  readonly blobs: Pick<Blobs, 'touch'>;
  readonly localIndex: Pick<LocalBlobIndex, 'sizeOf'>;
  readonly swarm: Pick<Swarm, 'download'>;
  readonly clock: Clock;
}

/** Downloads a pushed blob into this host's cache, from other hosts or from the bucket. @throws ShoalError if none has it */
export async function fetchBlob(deps: FetchBlobDeps, repository: string, blob: SizedBlob, signal: AbortSignal) {
  const { digest, sizeBytes } = blob;
  if (deps.localIndex.sizeOf(digest) !== undefined) return deps.blobs.touch([digest]);
  const timeout = new AbortController();
  const cancel = deps.clock.after(copyTimeoutMs(sizeBytes), () =>
    timeout.abort(new ShoalError('timeout', msg('images.replication-timeout'))),
  );
  try {
    await deps.swarm.download({ repository, digest, sizeBytes }, AbortSignal.any([signal, timeout.signal])).done;
  } finally {
    cancel();
  }
}
