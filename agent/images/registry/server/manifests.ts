import { isDigest } from '../../../../protocol/digest.ts';
import { isTag } from '../../../../protocol/images/image-reference.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Tenant } from '../../../../protocol/schemas/foundation/tenant.ts';
import { hasDigest } from '../../blobs/blob-store/digests.ts';
import type { Caller } from '../registry-backend.ts';
import { checkDocument } from './engine-content.ts';
import type { HandlerDeps } from './handler-deps.ts';
import { notAllowed, RegistryError } from './registry-error.ts';
import type { RequestContext } from './request-context.ts';
import { digestOf, type Name, pathIn } from './route.ts';

interface ManifestRoute {
  readonly name: Name;
  readonly reference: string;
  readonly caller: Caller;
  readonly tenant: Tenant | undefined;
}

/** RFC 6838, 4.2: type and subtype have at most 127 characters each. */
const MEDIA_TYPE = /^[a-zA-Z0-9][a-zA-Z0-9!#$&^_.+-]{0,126}\/[a-zA-Z0-9][a-zA-Z0-9!#$&^_.+-]{0,126}$/;
/** The prefix of Docker Engine's User-Agent. */
const ENGINE = 'docker/';

/** Handles `/v2/<name>/manifests/<reference>`, where the reference is a tag or a digest. */
export async function serveManifest(context: RequestContext, route: ManifestRoute, deps: HandlerDeps): Promise<void> {
  switch (context.request.method) {
    case 'GET':
    case 'HEAD':
      return await getManifest(context, route, deps);
    case 'PUT':
      return await putManifest(context, route, deps);
    case 'DELETE':
      return await deleteManifest(context, route, deps);
    default:
      throw notAllowed('GET, HEAD, PUT, DELETE');
  }
}

/** Returns the stored manifest and ignores `Accept`, because converting a manifest would change its digest. */
async function getManifest(
  context: RequestContext,
  { name, reference }: ManifestRoute,
  { backend }: HandlerDeps,
): Promise<void> {
  const found = await backend.resolve(name.repository, knownReference(reference), context.signal);
  if (found === undefined) throw unknown();
  const headers = {
    'Content-Type': found.mediaType,
    'Docker-Content-Digest': found.digest,
    ETag: `"${found.digest}"`,
  };
  if (context.request.method === 'HEAD') {
    context.send(200, { ...headers, 'Content-Length': found.sizeBytes });
    return;
  }
  const reader = context.request.headers['user-agent']?.startsWith(ENGINE) ? 'engine' : undefined;
  const bytes = await backend.manifest(name.repository, found.digest, context.signal, reader);
  checkDocument(context, bytes);
  context.send(200, headers, bytes);
}

async function putManifest(
  context: RequestContext,
  { name, reference, caller, tenant }: ManifestRoute,
  { backend, largeManifests }: HandlerDeps,
): Promise<void> {
  const isByDigest = reference.includes(':');
  const digest = isByDigest ? digestOf(reference) : undefined;
  if (!isByDigest && !isTag(reference)) throw invalid('Invalid tag.');
  const mediaType = (context.request.headers['content-type'] ?? '').split(';')[0]?.trim() ?? '';
  if (!MEDIA_TYPE.test(mediaType)) throw invalid("Content-Type must be the manifest's media type.");
  // Check only that pushing is allowed. `putManifest` checks the quota, because a manifest that adds no data always fits.
  await backend.admitUpload(name.repository, 0);
  using input = largeManifests.takeWhenLarge(limits.apiSmallBodyBytes, tenant);
  const bytes = await context.readAll(limits.manifestBytes, input.onSize);
  if (digest !== undefined && !hasDigest(bytes, digest)) {
    throw new RegistryError(400, 'DIGEST_INVALID', 'The manifest does not match the digest in the URL.');
  }
  const tag = isByDigest ? undefined : reference;
  const put = await backend.putManifest({ repository: name.repository, tag, digest, mediaType, bytes }, caller);
  context.send(201, {
    Location: pathIn(name, `manifests/${put.digest}`),
    'Docker-Content-Digest': put.digest,
    ...(put.subject === undefined ? {} : { 'OCI-Subject': put.subject }),
  });
}

async function deleteManifest(
  context: RequestContext,
  { name, reference, caller }: ManifestRoute,
  deps: HandlerDeps,
): Promise<void> {
  const known = knownReference(reference);
  if (isDigest(known)) await deps.backend.deleteManifest(name.repository, known, caller);
  else await deps.backend.deleteTag(name.repository, known, caller);
  context.send(202, {});
}

/** Validates a reference. @throws RegistryError 404 for an invalid tag, 400 for an invalid digest */
function knownReference(reference: string): string {
  if (reference.includes(':')) return digestOf(reference);
  if (isTag(reference)) return reference;
  throw unknown();
}

const unknown = () => new RegistryError(404, 'MANIFEST_UNKNOWN', 'Manifest not found in this repository.');
const invalid = (message: string) => new RegistryError(400, 'MANIFEST_INVALID', message);
