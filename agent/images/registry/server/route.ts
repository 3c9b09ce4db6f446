import { type Digest, isDigest } from '../../../../protocol/digest.ts';
import { DOCKER_HUB, isRepository, nameOfUpstream, upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { limits } from '../../../../protocol/limits.ts';
import { TOKEN_PATH } from './login.ts';
import { RegistryError } from './registry-error.ts';

/**
 * - registry: repository names are used as given, and an upstream repository's name starts with its registry host
 * - hub-mirror: a read-only endpoint for Docker's `registry-mirrors`, where every name refers to Docker Hub
 */
export type Role = 'registry' | 'hub-mirror';

/** A repository's canonical name, and the name that the client requested. Links in responses must use the requested name. */
export interface Name {
  readonly repository: string;
  readonly requested: string;
  /** containerd's `ns` parameter, which names the registry that the request was originally meant for. */
  readonly ns: string | undefined;
}

/** An endpoint of the OCI distribution spec. */
export type Route =
  | { readonly kind: 'ping' }
  | { readonly kind: 'token' }
  | { readonly kind: 'catalog' }
  | { readonly kind: 'tags'; readonly name: Name }
  /** The reference is not validated yet, because the error for an invalid one depends on the HTTP method. */
  | { readonly kind: 'manifest'; readonly name: Name; readonly reference: string }
  | { readonly kind: 'blob'; readonly name: Name; readonly digest: Digest }
  | { readonly kind: 'uploads'; readonly name: Name }
  | { readonly kind: 'upload'; readonly name: Name; readonly id: string }
  | { readonly kind: 'referrers'; readonly name: Name; readonly digest: Digest };

export interface Target {
  readonly route: Route;
  readonly query: URLSearchParams;
}

/**
 * Parses a request's path and query. Names can contain slashes, so the path is parsed from its end. The path is not
 * normalised: a name with `..` or an empty segment is invalid.
 *
 * @throws RegistryError with 400, 404 or 414
 */
export function parseTarget(target: string, role: Role): Target {
  if (target.length > limits.apiUrlBytes) throw new RegistryError(414, 'UNSUPPORTED', 'The URL is too long.');
  const mark = target.indexOf('?');
  const path = mark < 0 ? target : target.slice(0, mark);
  const query = new URLSearchParams(mark < 0 ? '' : target.slice(mark + 1));
  if (path === '/v2' || path === '/v2/') return { route: { kind: 'ping' }, query };
  if (path === TOKEN_PATH) return { route: { kind: 'token' }, query };
  if (!path.startsWith('/v2/')) throw unknownPath();
  return { route: routeOf(path.slice('/v2/'.length).split('/').map(decode), query, role), query };
}

function routeOf(segments: readonly string[], query: URLSearchParams, role: Role): Route {
  if (segments.length === 1 && segments[0] === '_catalog') {
    if (role === 'registry') return { kind: 'catalog' };
    throw unknownPath();
  }
  const named = (tail: number): Name => nameOf(segments.slice(0, -tail).join('/'), query, role);
  const [beforeLast, secondLast, last] = segments.slice(-3);
  if (last === undefined || secondLast === undefined || beforeLast === undefined) throw unknownPath();
  if (beforeLast === 'blobs' && secondLast === 'uploads' && segments.length > 3) {
    return last === '' ? { kind: 'uploads', name: named(3) } : { kind: 'upload', name: named(3), id: last };
  }
  if (secondLast === 'blobs' && last === 'uploads') return { kind: 'uploads', name: named(2) };
  if (secondLast === 'tags' && last === 'list') return { kind: 'tags', name: named(2) };
  if (secondLast === 'manifests') return { kind: 'manifest', name: named(2), reference: last };
  if (secondLast === 'blobs') return { kind: 'blob', name: named(2), digest: digestOf(last) };
  if (secondLast === 'referrers') return { kind: 'referrers', name: named(2), digest: digestOf(last) };
  throw unknownPath();
}

/** @throws RegistryError with 400 DIGEST_INVALID */
export function digestOf(text: string | null): Digest {
  if (text !== null && isDigest(text)) return text;
  throw new RegistryError(400, 'DIGEST_INVALID', 'Invalid digest. Use a sha256 or sha512 digest.');
}

/** Builds a path inside a repository, for `Location` and `Link` headers. */
export function pathIn(name: Name, rest: string, parameters: Readonly<Record<string, string>> = {}): string {
  const query = new URLSearchParams({ ...parameters, ...(name.ns === undefined ? {} : { ns: name.ns }) }).toString();
  return `/v2/${name.requested}/${rest}${query === '' ? '' : `?${query}`}`;
}

function nameOf(requested: string, query: URLSearchParams, role: Role): Name {
  const [ns, ...others] = query.getAll('ns');
  if (others.length > 0) throw invalidName();
  if (role === 'registry') return { repository: repositoryOf(requested, ns), requested, ns };
  // A request meant for another registry must not receive the Docker Hub image of the same name.
  if (ns !== undefined && ns !== DOCKER_HUB) {
    throw new RegistryError(404, 'NAME_UNKNOWN', 'This port mirrors only Docker Hub.');
  }
  return { repository: repositoryOf(requested, DOCKER_HUB), requested, ns };
}

/** Returns the canonical repository name, which is the same for every spelling of a registry's host. */
export function repositoryOf(requested: string, ns: string | undefined): string {
  const full = ns === undefined ? requested : `${ns}/${requested}`;
  if (!isRepository(full)) throw invalidName();
  const upstream = upstreamOf(full.replace(/^[^/]+/, (host) => host.toLowerCase()));
  if (upstream === undefined) {
    // Only a host may contain upper case, and a first component without a dot or a port is not a host.
    if (ns === undefined && full === full.toLowerCase()) return full;
    throw invalidName();
  }
  const canonical = nameOfUpstream(upstream);
  if (ns?.includes('/') === true || !isRepository(canonical)) throw invalidName();
  return canonical;
}

/** Decodes a path segment. An escaped slash is rejected because it would change where the name ends. */
function decode(segment: string): string {
  if (!segment.includes('%')) return segment;
  try {
    const text = decodeURIComponent(segment);
    if (!text.includes('/')) return text;
  } catch {
    // A malformed escape is rejected too.
  }
  throw invalidName();
}

const invalidName = (): RegistryError => new RegistryError(400, 'NAME_INVALID', 'Invalid repository name.');
const unknownPath = (): RegistryError =>
  new RegistryError(404, 'UNSUPPORTED', 'This path is not part of the registry API.');
