import type { MessagePort } from 'node:worker_threads';
import type { BlobStoreEvent } from '../../blobs/blob-store/blob-store.ts';
import type { Blobs } from '../../blobs/blobs.ts';
import { type BlobCalls, blobMethods } from './blob-calls.ts';
import { callerOf } from './caller.ts';

/** Implements `Blobs` in the main thread by calling the image thread over these ports. */
export function remoteBlobs(ports: { readonly blobs: MessagePort; readonly piecePort: number }): Blobs {
  const { watch, ...calls } = callerOf<BlobCalls>(ports.blobs, blobMethods);
  const handlers = new Set<(event: BlobStoreEvent) => void>();
  const never = new AbortController().signal;
  const onEvent = (event: BlobStoreEvent) => {
    for (const handler of handlers) handler(event);
  };
  // The watch fails only when the thread exits. Later calls report that.
  watch(onEvent, never).catch(() => undefined);
  return {
    ...calls,
    piecePort: ports.piecePort,
    onEvent(handler) {
      handlers.add(handler);
      return () => handlers.delete(handler);
    },
  };
}
