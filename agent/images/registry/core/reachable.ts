import type { Digest } from '../../../../protocol/digest.ts';
import { upstreamOf } from '../../../../protocol/images/image-reference.ts';
import type { ManifestRecord, TagRecord } from '../../../../protocol/schemas/images/image.ts';
import { blobsOf, fingerprintOf } from './sizes.ts';

const DAY_MS = 86_400_000;
/** How long an unreferenced upstream image stays cached, in case it is pulled again. */
const UPSTREAM_KEPT_MS = 7 * DAY_MS;
/** How long an upstream tag is kept after it was last resolved, as a fallback for when the upstream is down. */
const UPSTREAM_TAG_KEPT_MS = 30 * DAY_MS;
/** Resolving an upstream tag rewrites its record at most this often, to mark it as still in use. */
const UPSTREAM_TAG_RENEWED_MS = DAY_MS;

type Dated = Pick<TagRecord, 'repository' | 'pushedAt'>;

export interface ReachableInput {
  readonly manifests: readonly ManifestRecord[];
  /** Includes the tag values that lost a conflict when a partition healed. */
  readonly tags: readonly (Dated & Pick<TagRecord, 'digest'>)[];
  readonly nowMs: number;
  /** Returns the time since a timestamp, without clock steps. By default, it is counted up to `nowMs`. */
  readonly elapsedMs?: (since: string) => number;
  /** How long a pushed manifest is kept after it becomes unreferenced. A new reference may still be replicating, or be added later. */
  readonly graceMs: number;
}

export interface Reachable {
  /** The blobs to keep, each with the repositories that reference it. */
  readonly blobs: ReadonlyMap<Digest, ReadonlySet<string>>;
  /** Manifests that can be deleted. */
  readonly unreachable: readonly ManifestRecord[];
  /** Manifests to keep whose `unneededSince` is out of date, with the field corrected. */
  readonly outdated: readonly ManifestRecord[];
}

/**
 * Whether the tags of a pushed repository keep exactly its manifests. Then neither time nor uses can turn any into garbage.
 * It runs on every repository, so it holds only fingerprints, never the records.
 */
export function isKeptByTags(manifests: Iterable<ManifestRecord>, tags: Iterable<Pick<TagRecord, 'digest'>>): boolean {
  const present = new Set<number>();
  const edges: (readonly [from: Digest, to: Digest])[] = [];
  for (const { digest, subject, unneededSince, manifests: children } of manifests) {
    if (unneededSince !== undefined) return false;
    present.add(fingerprintOf(digest));
    for (const child of children) edges.push([digest, child.digest]);
    if (subject !== undefined) edges.push([subject, digest]);
  }
  const keptBy = Map.groupBy(edges, ([from]) => fingerprintOf(from));
  const reached = new Set(Array.from(tags, ({ digest }) => fingerprintOf(digest)));
  for (const each of reached) for (const [, to] of keptBy.get(each) ?? []) reached.add(fingerprintOf(to));
  return reached.size === present.size && reached.isSubsetOf(present);
}

/**
 * The mark phase of garbage collection. The roots are tagged manifests, digests that are in use (in any repository), and manifests
 * still within their grace period. A manifest keeps its blobs, the manifests that it lists, and the manifests that have it as
 * their subject. Used digests that have no manifest are left out, so the cost does not depend on their number.
 */
export function mark(
  { manifests, tags, nowMs, graceMs, elapsedMs = (since) => nowMs - Date.parse(since) }: ReachableInput,
  used: ReadonlySet<Digest>,
): Reachable {
  const graph = new Graph(manifests);
  for (const tag of tags) if (!isExpired(tag, nowMs)) graph.reach(tag.repository, tag.digest);
  for (const { repository, digest } of manifests) if (used.has(digest)) graph.reach(repository, digest);
  const needed = new Set(manifests.filter((manifest) => graph.isReached(manifest)));
  for (const manifest of manifests) {
    const keptMs = upstreamOf(manifest.repository) === undefined ? graceMs : UPSTREAM_KEPT_MS;
    // The grace period starts at the time in the record, so that all members count from the same moment.
    const unneededMs = manifest.unneededSince === undefined ? 0 : elapsedMs(manifest.unneededSince);
    if (unneededMs < keptMs) graph.reach(manifest.repository, manifest.digest);
  }
  const blobs = graph.blobs();
  const outdated = manifests
    .filter((manifest) => graph.isReached(manifest))
    .flatMap((manifest) => corrected(manifest, needed.has(manifest), nowMs));
  return { blobs, unreachable: manifests.filter((manifest) => !graph.isReached(manifest)), outdated };
}

/** Returns the record with `unneededSince` set or cleared, or nothing if the field is already correct. */
function corrected(manifest: ManifestRecord, isNeeded: boolean, nowMs: number): readonly ManifestRecord[] {
  const { unneededSince, ...rest } = manifest;
  if (isNeeded === (unneededSince === undefined)) return [];
  return [isNeeded ? rest : { ...rest, unneededSince: new Date(nowMs).toISOString() }];
}

const ageMs = ({ repository, pushedAt }: Dated, nowMs: number): number =>
  upstreamOf(repository) === undefined ? 0 : nowMs - Date.parse(pushedAt);

/** Whether an upstream tag has been unused for long enough to be deleted. Pushed tags never expire. */
export const isExpired = (tag: Dated, nowMs: number): boolean => ageMs(tag, nowMs) > UPSTREAM_TAG_KEPT_MS;

/** Whether the record of an upstream tag should be rewritten to mark it as still in use. */
export const isRenewalDue = (tag: Dated, nowMs: number): boolean => ageMs(tag, nowMs) > UPSTREAM_TAG_RENEWED_MS;

/** The reference graph of the manifests in all repositories. */
class Graph {
  readonly #byName = new Map<string, ManifestRecord>();
  readonly #referrers = new Map<string, ManifestRecord[]>();
  /** The `repository/digest` of each reached manifest, including those that have no record. */
  readonly #reached = new Set<string>();

  constructor(manifests: readonly ManifestRecord[]) {
    for (const manifest of manifests) {
      this.#byName.set(nameOf(manifest.repository, manifest.digest), manifest);
      if (manifest.subject === undefined) continue;
      const subject = nameOf(manifest.repository, manifest.subject);
      const known = this.#referrers.get(subject);
      if (known === undefined) this.#referrers.set(subject, [manifest]);
      else known.push(manifest);
    }
  }

  reach(repository: string, digest: Digest): void {
    const waiting = [nameOf(repository, digest)];
    for (let name = waiting.pop(); name !== undefined; name = waiting.pop()) {
      if (this.#reached.has(name)) continue;
      this.#reached.add(name);
      for (const child of this.#byName.get(name)?.manifests ?? []) waiting.push(nameOf(repository, child.digest));
      for (const referrer of this.#referrers.get(name) ?? []) waiting.push(nameOf(repository, referrer.digest));
    }
  }

  isReached({ repository, digest }: ManifestRecord): boolean {
    return this.#reached.has(nameOf(repository, digest));
  }

  blobs(): Map<Digest, Set<string>> {
    const found = new Map<Digest, Set<string>>();
    const add = (digest: Digest, repository: string): void => {
      const known = found.get(digest);
      if (known === undefined) found.set(digest, new Set([repository]));
      else known.add(repository);
    };
    for (const name of this.#reached) {
      const at = name.lastIndexOf('/');
      const repository = name.slice(0, at);
      add(name.slice(at + 1) as Digest, repository);
      const manifest = this.#byName.get(name);
      if (manifest !== undefined) for (const { digest } of blobsOf(manifest)) add(digest, repository);
    }
    return found;
  }
}

const nameOf = (repository: string, digest: Digest): string => `${repository}/${digest}`;
