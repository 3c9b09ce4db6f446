import { type Digest, isDigest } from '../../../../protocol/digest.ts';
import { errors, ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Tenant } from '../../../../protocol/schemas/foundation/tenant.ts';
import type { RegistryClient } from '../registry-backend.ts';
import type { HandlerDeps } from './handler-deps.ts';
import { type ByteRange, parseContentRange, uploadedRange } from './range.ts';
import { notAllowed, RegistryError } from './registry-error.ts';
import type { Headers, RequestContext } from './request-context.ts';
import { digestOf, type Name, pathIn, repositoryOf } from './route.ts';
import type { UploadSession } from './upload-sessions.ts';

/** The quota is checked again after this many bytes of a body of unknown length, and after `ADMIT_MS` for any body. */
const ADMIT_BYTES = 64 * 1024 * 1024;
const ADMIT_MS = 60_000;

/** Handles `POST /v2/<name>/blobs/uploads/`: a cross-repository mount, a monolithic upload, or the start of an upload session. */
export async function serveUploads(
  context: RequestContext,
  name: Name,
  query: URLSearchParams,
  { client, tenant }: { readonly client: RegistryClient; readonly tenant: Tenant | undefined },
  deps: HandlerDeps,
): Promise<void> {
  if (context.request.method !== 'POST') throw notAllowed('POST');
  const digest = query.has('digest') ? digestOf(query.get('digest')) : undefined;
  const mounted = query.get('mount');
  const from = await mountSource(query.get('from'), client, deps);
  if (mounted !== null && from !== undefined && (await mount(context, name, mounted, from, deps))) return;
  await admit(context, name, 0, deps);
  const session = await deps.uploads.begin(name.repository, tenant);
  if (digest === undefined) {
    context.send(202, progressOf(name, session, deps));
    return;
  }
  try {
    await deps.uploads.exclusively(session, () => take(context, session, deps));
    await finish(context, name, session, digest, deps);
  } finally {
    // The client never received the session ID, so it cannot resume.
    await deps.uploads.end(session);
  }
}

/** Handles `/v2/<name>/blobs/uploads/<id>`. */
export async function serveUpload(
  context: RequestContext,
  { name, id }: { readonly name: Name; readonly id: string },
  query: URLSearchParams,
  deps: HandlerDeps,
): Promise<void> {
  const session = deps.uploads.find(id, name.repository);
  switch (context.request.method) {
    case 'GET':
    case 'HEAD':
      return context.send(204, progressOf(name, session, deps));
    case 'PATCH':
      await deps.uploads.exclusively(session, () => append(context, name, session, deps));
      return context.send(202, progressOf(name, session, deps));
    case 'PUT': {
      const digest = digestOf(query.get('digest'));
      return await deps.uploads.exclusively(session, async () => {
        if (context.hasBody) await append(context, name, session, deps);
        await finish(context, name, session, digest, deps);
      });
    }
    case 'DELETE':
      await deps.uploads.end(session);
      return context.send(204, {});
    default:
      throw notAllowed('GET, HEAD, PATCH, PUT, DELETE');
  }
}

/** Returns the repository to mount from, or undefined if the client may not pull from it. The client then uploads the blob. */
async function mountSource(
  from: string | null,
  client: RegistryClient,
  { backend }: HandlerDeps,
): Promise<string | undefined> {
  if (from === null) return undefined;
  try {
    return (await backend.authorize(client, 'image.pull', repositoryOf(from, undefined))).repository;
  } catch (error) {
    if (error instanceof ShoalError || error instanceof RegistryError) return undefined;
    throw error;
  }
}

/** Mounts a blob of another repository. Returns false if it must be uploaded. */
async function mount(
  context: RequestContext,
  name: Name,
  digest: string,
  from: string,
  { backend }: HandlerDeps,
): Promise<boolean> {
  if (!isDigest(digest)) return false;
  const size = await backend.blobSize(name.repository, digest, from);
  if (size === undefined) return false;
  await backend.admitUpload(name.repository, from === name.repository ? 0 : size);
  context.send(201, { Location: pathIn(name, `blobs/${digest}`), 'Docker-Content-Digest': digest });
  return true;
}

async function append(context: RequestContext, name: Name, session: UploadSession, deps: HandlerDeps): Promise<void> {
  const chunk = chunkOf(context);
  const offset = deps.uploads.offsetBytes(session);
  if (chunk !== undefined && chunk.start !== offset) throw outOfOrder(name, session, deps);
  await admit(context, name, offset, deps);
  try {
    await take(context, session, deps, chunk);
  } catch (error) {
    // An interrupted upload can resume. One that sent invalid data or ran out of space is discarded.
    if (isFinal(error)) await deps.uploads.end(session);
    throw error;
  }
}

const isFinal = (error: unknown): boolean =>
  error instanceof RegistryError ||
  (error instanceof ShoalError && (error.code === 'not-stored' || !errors[error.code].retryable));

/** Appends the request body to the upload, checking its length and the quota on the way. */
async function take(
  context: RequestContext,
  session: UploadSession,
  { backend, store, clock }: HandlerDeps,
  chunk?: ByteRange,
) {
  const startBytes = store.upload(session.id)?.offsetBytes ?? 0;
  async function* checked(): AsyncGenerator<Uint8Array> {
    let endBytes = startBytes;
    let admittedBytes = startBytes + Math.max(context.bodyBytes ?? 0, ADMIT_BYTES);
    let admittedMs = clock.monotonicMs();
    for await (const bytes of context.body()) {
      endBytes += bytes.length;
      if (chunk !== undefined && endBytes > chunk.end) throw wrongSize();
      if (endBytes > admittedBytes || clock.monotonicMs() - admittedMs >= ADMIT_MS) {
        await backend.admitUpload(session.repository, endBytes);
        admittedBytes = Math.max(admittedBytes, endBytes + ADMIT_BYTES);
        admittedMs = clock.monotonicMs();
      }
      yield bytes;
    }
    if (chunk !== undefined && endBytes !== chunk.end) throw wrongSize();
  }
  await store.append(session.id, checked(), startBytes);
}

async function finish(
  context: RequestContext,
  name: Name,
  session: UploadSession,
  digest: Digest,
  { backend, store, uploads }: HandlerDeps,
): Promise<void> {
  try {
    await backend.admitUpload(name.repository, uploads.offsetBytes(session));
    const blob = await store.finishUpload(session.id, digest);
    await backend.uploaded(name.repository, digest, blob.sizeBytes);
  } finally {
    await uploads.end(session);
  }
  context.send(201, { Location: pathIn(name, `blobs/${digest}`), 'Docker-Content-Digest': digest });
}

/** @throws RegistryError 413, ShoalError forbidden, quota-exceeded */
async function admit(
  context: RequestContext,
  name: Name,
  offsetBytes: number,
  { backend }: HandlerDeps,
): Promise<void> {
  const sizeBytes = offsetBytes + (context.bodyBytes ?? 0);
  if (sizeBytes > limits.blobBytes) {
    throw new RegistryError(413, 'SIZE_INVALID', `The blob exceeds the limit of ${limits.blobBytes} bytes.`);
  }
  // A body of unknown length counts as at least one byte, so that a full quota rejects it.
  await backend.admitUpload(name.repository, Math.max(1, sizeBytes));
}

/** Parses `Content-Range`. Without the header it returns undefined, and the body is appended. @throws RegistryError 400 */
function chunkOf(context: RequestContext): ByteRange | undefined {
  const header = context.request.headers['content-range'];
  if (header === undefined) return undefined;
  const range = parseContentRange(header);
  if (range === undefined) throw new RegistryError(400, 'BLOB_UPLOAD_INVALID', 'Content-Range must be "START-END".');
  if (context.bodyBytes !== undefined && context.bodyBytes !== range.end - range.start) throw wrongSize();
  return range;
}

function progressOf(name: Name, session: UploadSession, { uploads }: HandlerDeps): Headers {
  return {
    Location: pathIn(name, `blobs/uploads/${session.id}`),
    Range: uploadedRange(uploads.offsetBytes(session)),
    'Docker-Upload-UUID': session.id,
  };
}

function outOfOrder(name: Name, session: UploadSession, deps: HandlerDeps): RegistryError {
  const { Location = '', Range = '', 'Docker-Upload-UUID': id = '' } = progressOf(name, session, deps);
  return new RegistryError(416, 'BLOB_UPLOAD_INVALID', "The chunk does not start at the upload's current offset.", {
    headers: { Location: String(Location), Range: String(Range), 'Docker-Upload-UUID': String(id) },
  });
}

const wrongSize = () => new RegistryError(400, 'SIZE_INVALID', 'The body length does not match Content-Range.');
