import { isDigest } from '../../../protocol/digest.ts';
import { isTag } from '../../../protocol/image-reference.ts';
import { limits } from '../../../protocol/limits.ts';
import { hasDigest } from '../blob-store/has-digest.ts';
import type { Exchange } from './exchange.ts';
import type { Parts } from './parts.ts';
import { notAllowed, RegistryError } from './registry-error.ts';
import { digestOf, type Name, pathIn } from './route.ts';

interface ManifestRoute {
  readonly name: Name;
  readonly reference: string;
}

/** RFC 6838, 4.2: type and subtype have at most 127 characters each. */
const MEDIA_TYPE = /^[a-zA-Z0-9][a-zA-Z0-9!#$&^_.+-]{0,126}\/[a-zA-Z0-9][a-zA-Z0-9!#$&^_.+-]{0,126}$/;
/** The prefix of Docker Engine's User-Agent. */
const ENGINE = 'docker/';

/** Handles `/v2/<name>/manifests/<reference>`, where the reference is a tag or a digest. */
export async function serveManifest(exchange: Exchange, route: ManifestRoute, parts: Parts): Promise<void> {
  switch (exchange.request.method) {
    case 'GET':
    case 'HEAD':
      return await getManifest(exchange, route, parts);
    case 'PUT':
      return await putManifest(exchange, route, parts);
    case 'DELETE':
      return await deleteManifest(exchange, route, parts);
    default:
      throw notAllowed('GET, HEAD, PUT, DELETE');
  }
}

/** Returns the stored manifest and ignores `Accept`, because converting a manifest would change its digest. */
async function getManifest(exchange: Exchange, { name, reference }: ManifestRoute, { backend }: Parts): Promise<void> {
  const found = await backend.resolve(name.repository, knownReference(reference), exchange.signal);
  if (found === undefined) throw unknown();
  const headers = {
    'Content-Type': found.mediaType,
    'Docker-Content-Digest': found.digest,
    ETag: `"${found.digest}"`,
  };
  if (exchange.request.method === 'HEAD') {
    exchange.send(200, { ...headers, 'Content-Length': found.sizeBytes });
    return;
  }
  const reader = exchange.request.headers['user-agent']?.startsWith(ENGINE) ? 'engine' : undefined;
  const bytes = await backend.manifest(name.repository, found.digest, exchange.signal, reader);
  exchange.send(200, headers, bytes);
}

async function putManifest(exchange: Exchange, { name, reference }: ManifestRoute, { backend }: Parts): Promise<void> {
  const isByDigest = reference.includes(':');
  const digest = isByDigest ? digestOf(reference) : undefined;
  if (!isByDigest && !isTag(reference)) throw invalid('Invalid tag.');
  const mediaType = (exchange.request.headers['content-type'] ?? '').split(';')[0]?.trim() ?? '';
  if (!MEDIA_TYPE.test(mediaType)) throw invalid("Content-Type must be the manifest's media type.");
  // Check only that pushing is allowed. `putManifest` checks the quota, because a manifest that adds no data always fits.
  await backend.admitUpload(name.repository, 0);
  const bytes = await exchange.readAll(limits.manifestBytes);
  if (digest !== undefined && !hasDigest(bytes, digest)) {
    throw new RegistryError(400, 'DIGEST_INVALID', 'The manifest does not match the digest in the URL.');
  }
  const tag = isByDigest ? undefined : reference;
  const put = await backend.putManifest({ repository: name.repository, tag, digest, mediaType, bytes });
  exchange.send(201, {
    Location: pathIn(name, `manifests/${put.digest}`),
    'Docker-Content-Digest': put.digest,
    ...(put.subject === undefined ? {} : { 'OCI-Subject': put.subject }),
  });
}

async function deleteManifest(exchange: Exchange, { name, reference }: ManifestRoute, parts: Parts): Promise<void> {
  const known = knownReference(reference);
  if (isDigest(known)) await parts.backend.deleteManifest(name.repository, known);
  else await parts.backend.deleteTag(name.repository, known);
  exchange.send(202, {});
}

/** Validates a reference. @throws RegistryError 404 for an invalid tag, 400 for an invalid digest */
function knownReference(reference: string): string {
  if (reference.includes(':')) return digestOf(reference);
  if (isTag(reference)) return reference;
  throw unknown();
}

const unknown = () => new RegistryError(404, 'MANIFEST_UNKNOWN', 'Manifest not found in this repository.');
const invalid = (message: string) => new RegistryError(400, 'MANIFEST_INVALID', message);
