import type { Digest } from '../../../protocol/digest.ts';

/** A registry that is not ours, and who we are there. */
export interface UpstreamAccess {
  /** `https://registry-1.docker.io`, without a path. */
  readonly url: string;
  readonly login: { readonly username: string; readonly password: string } | undefined;
}

export interface UpstreamManifest {
  readonly digest: Digest;
  readonly mediaType: string;
  /** At most `limits.manifestBytes`; they have the digest. */
  readonly bytes: Uint8Array;
}

/** What a repository lists: its tags, or what refers to a manifest. */
export type ListPath = 'tags/list' | `referrers/${Digest}`;

/** One page of a list, as its registry wrote it. */
export interface UpstreamList {
  /** JSON that nobody looked into, at most `limits.manifestBytes`. */
  readonly bytes: Uint8Array;
  /** The query for the next page; undefined when there is none. */
  readonly next: string | undefined;
}

/**
 * Other registries, by the OCI distribution-spec, with Basic and Bearer challenges. Everything is bounded in time and size.
 * Errors are ShoalErrors that name the registry and its answer: `not-found` (404), `upstream-denied` (401, 403),
 * `upstream-unavailable` (unreachable, 429, 5xx, garbage), `timeout`, `cancelled`.
 */
export interface Upstream {
  /** Which digest a tag stands for now. */
  resolve(access: UpstreamAccess, repository: string, reference: string, signal: AbortSignal): Promise<Digest>;
  manifest(
    access: UpstreamAccess,
    repository: string,
    reference: string,
    signal: AbortSignal,
  ): Promise<UpstreamManifest>;
  /** @param query such as `n=100&last=1.27`, or empty */
  list(
    access: UpstreamAccess,
    repository: string,
    path: ListPath,
    query: string,
    signal: AbortSignal,
  ): Promise<UpstreamList>;
}
