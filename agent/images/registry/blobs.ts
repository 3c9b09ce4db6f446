import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { upstreamOf } from '../../../protocol/image-reference.ts';
import type { Exchange, Headers } from './exchange.ts';
import type { Parts } from './parts.ts';
import { parseRange } from './range.ts';
import { notAllowed, RegistryError } from './registry-error.ts';
import type { Name } from './route.ts';

interface BlobRoute {
  readonly name: Name;
  readonly digest: Digest;
}

/** Handles `/v2/<name>/blobs/<digest>`. */
export async function serveBlob(exchange: Exchange, route: BlobRoute, parts: Parts): Promise<void> {
  switch (exchange.request.method) {
    case 'GET':
      return await getBlob(exchange, route, parts);
    case 'HEAD':
      return await headBlob(exchange, route, parts);
    case 'DELETE':
      await parts.backend.deleteBlob(route.name.repository, route.digest);
      return exchange.send(202, {});
    default:
      throw notAllowed('GET, HEAD, DELETE');
  }
}

const headersOf = (digest: Digest): Headers => ({
  'Content-Type': 'application/octet-stream',
  'Docker-Content-Digest': digest,
  ETag: `"${digest}"`,
  'Accept-Ranges': 'bytes',
});

/** Clients send HEAD before a push, so it does not wait for data. Only a missing upstream blob is looked up as for a GET. */
async function headBlob(exchange: Exchange, { name, digest }: BlobRoute, { backend }: Parts): Promise<void> {
  let size = await backend.blobSize(name.repository, digest);
  if (size === undefined && upstreamOf(name.repository) !== undefined) {
    size = await backend.wantBlob(name.repository, digest, exchange.signal);
  }
  if (size === undefined) throw unknown();
  exchange.send(200, { ...headersOf(digest), 'Content-Length': size });
}

/** Retries once if the blob is removed just before its first byte is sent. The retry fetches it again or reports why it cannot. */
async function getBlob(exchange: Exchange, route: BlobRoute, parts: Parts): Promise<void> {
  const { headers, socket } = exchange.request;
  if (headers.range === undefined) await parts.sent.sending(route.digest, socket.remoteAddress ?? '');
  try {
    await sendBlob(exchange, route, parts);
  } catch (error) {
    const isGone = error instanceof ShoalError && error.code === 'not-found' && !exchange.hasBegun;
    if (!isGone) throw error;
    await sendBlob(exchange, route, parts);
  }
}

/** Streams the blob while it is still arriving on this host. After an interruption, Docker resumes with a `Range` request. */
async function sendBlob(exchange: Exchange, { name, digest }: BlobRoute, { backend, store }: Parts): Promise<void> {
  const size = await backend.wantBlob(name.repository, digest, exchange.signal);
  if (size === undefined) throw unknown();
  const { range: header, 'if-range': validator } = exchange.request.headers;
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
  if (size === 0) return exchange.send(200, headers);
  exchange.waitWhileArriving(() => store.stat(digest)?.heldBytes);
  await exchange.stream(
    range === undefined ? 200 : 206,
    headers,
    end - start,
    store.read(digest, { start, end }, exchange.signal),
  );
}

const unknown = () => new RegistryError(404, 'BLOB_UNKNOWN', 'Blob not found.');
