import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { readCheckedBlob } from './engine-content.ts';
import type { HandlerDeps } from './handler-deps.ts';
import { parseRange } from './range.ts';
import { notAllowed, RegistryError } from './registry-error.ts';
import type { Headers, RequestContext } from './request-context.ts';
import type { Name } from './route.ts';

interface BlobRoute {
  readonly name: Name;
  readonly digest: Digest;
}

/**
 * Handles `/v2/<name>/blobs/<digest>`. DELETE returns 405, as the distribution spec allows. All repositories share one copy of a
 * blob and a push may be relying on it, so only garbage collection removes blobs.
 */
export async function serveBlob(context: RequestContext, route: BlobRoute, deps: HandlerDeps): Promise<void> {
  switch (context.request.method) {
    case 'GET':
      return await getBlob(context, route, deps);
    case 'HEAD':
      return await headBlob(context, route, deps);
    default:
      throw notAllowed('GET, HEAD');
  }
}

const headersOf = (digest: Digest): Headers => ({
  'Content-Type': 'application/octet-stream',
  'Docker-Content-Digest': digest,
  ETag: `"${digest}"`,
  'Accept-Ranges': 'bytes',
});

/** Clients send HEAD before a push, so it does not wait for data. */
async function headBlob(context: RequestContext, { name, digest }: BlobRoute, { backend }: HandlerDeps): Promise<void> {
  const size = await backend.blobSize(name.repository, digest);
  if (size === undefined) throw unknown();
  context.send(200, { ...headersOf(digest), 'Content-Length': size });
}

/** Retries once if the blob is removed just before its first byte is sent. The retry fetches it again or reports why it cannot. */
async function getBlob(context: RequestContext, route: BlobRoute, deps: HandlerDeps): Promise<void> {
  const { headers, socket } = context.request;
  if (headers.range === undefined) await deps.sent.sending(route.digest, socket.remoteAddress ?? '');
  try {
    await sendBlob(context, route, deps);
  } catch (error) {
    const isGone = error instanceof ShoalError && error.code === 'not-found' && !context.hasBegun;
    if (!isGone) throw error;
    await sendBlob(context, route, deps);
  }
}

/** Streams the blob while it is still arriving on this host. After an interruption, Docker resumes with a `Range` request. */
async function sendBlob(
  context: RequestContext,
  { name, digest }: BlobRoute,
  { backend, store }: HandlerDeps,
): Promise<void> {
  const size = await backend.wantBlob(name.repository, digest, context.signal);
  if (size === undefined) throw unknown();
  const { range: header, 'if-range': validator } = context.request.headers;
  const isSame = validator === undefined || validator === `"${digest}"`;
  const range = parseRange(isSame ? header : undefined, size);
  if (range === 'unsatisfiable') {
    throw new RegistryError(416, 'SIZE_INVALID', 'The range starts beyond the end of the blob.', {
      headers: { 'Content-Range': `bytes */${size}` },
    });
  }
  const { start, end } = range ?? { start: 0, end: size };
  const partHeaders = range === undefined ? {} : { 'Content-Range': `bytes ${start}-${end - 1}/${size}` };
  const headers = { ...headersOf(digest), ...partHeaders };
  if (size === 0) return context.send(200, headers);
  context.waitWhileArriving(() => store.stat(digest)?.heldBytes);
  await context.stream(
    range === undefined ? 200 : 206,
    headers,
    end - start,
    readCheckedBlob(context, store, { digest, sizeBytes: size }, { start, end }),
  );
}

const unknown = () => new RegistryError(404, 'BLOB_UNKNOWN', 'Blob not found.');
