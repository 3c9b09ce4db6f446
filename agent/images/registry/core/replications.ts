import { namespaceOf, upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ManifestRecord, TagRecord } from '../../../../protocol/schemas/images/image.ts';
import {
  type ReplicatedTag,
  type Replication,
  type ReplicationRecord,
  STORAGE_DETAIL_MAX,
} from '../../../../protocol/schemas/images/registry-storage.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { replicatedTagRecords, replicationRecords } from '../records.ts';
import { directlyUnder, manifestsOf, tagsOf } from './repository-contents.ts';

const FAILURES_LISTED = 10;

export const teamOfRepository = (view: CatalogView, repository: string): string | undefined =>
  ownerOf(view, 'namespace', namespaceOf(repository));

/** Sets the target of a repository. The login is always replaced, so a stored password never goes to another address. */
export function putReplication(
  command: CommandOf<'replication.put'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { kind: _kind, ...fields } = command;
  const { repository } = command;
  if (upstreamOf(repository) !== undefined)
    return refuse('invalid-request', msg('storage.replication-of-cache', { repository }));
  const team = teamOfRepository(view, repository);
  const value: ReplicationRecord = {
    ...fields,
    id: context.hash(`${context.nowMs} ${context.rng()}`).slice(0, 16),
    ...(team && { team }),
    isTrusted: context.actor.role === 'admin',
    updatedAt: timestamp(context),
    updatedBy: context.actor.id,
  };
  return accept({}, { key: replicationRecords.key(repository), value });
}

/** Stops replicating a repository. The target keeps what it has. */
export function deleteReplication({ repository }: CommandOf<'replication.delete'>, view: CatalogView): Verdict {
  const key = replicationRecords.key(repository);
  if (view.get(key) === undefined) return refuse('not-found', msg('storage.replication-not-found', { repository }));
  return accept({}, { key, value: undefined });
}

/** A tag that the target should have. */
export interface TagCopy {
  readonly tag: TagRecord;
  /** The manifests that belong to it, in an order that a registry accepts: an index follows its entries, a signature its subject. */
  readonly manifests: readonly ManifestRecord[];
  /** The last attempt to copy this content to this target. */
  readonly attempt: ReplicatedTag | undefined;
}

export const isCopied = ({ attempt }: TagCopy): boolean => attempt !== undefined && attempt.failure === undefined;

/** Whether a repository has another owner than the one for which its target was chosen. */
export const isSuspended = (view: CatalogView, { repository, team }: ReplicationRecord): boolean =>
  teamOfRepository(view, repository) !== team;

export const attemptsOf = (view: CatalogView, repository: string): readonly ReplicatedTag[] =>
  directlyUnder(view, replicatedTagRecords.prefix(repository));

/** Returns the tags of a replicated repository, newest first. */
export function tagCopiesOf(view: CatalogView, { repository, id }: ReplicationRecord): readonly TagCopy[] {
  const all = manifestsOf(view, repository);
  const byDigest = new Map(all.map((manifest) => [manifest.digest, manifest]));
  const bySubject = Map.groupBy(all, ({ subject }) => subject);
  const attempts = new Map(attemptsOf(view, repository).map((attempt) => [attempt.tag, attempt]));
  const newestFirst = tagsOf(view, repository).toSorted((a, b) => compareText(b.pushedAt, a.pushedAt));
  /** Many tags may name the same large index. */
  const ordered = new Map<ManifestRecord, readonly ManifestRecord[]>();
  const orderFrom = (root: ManifestRecord): readonly ManifestRecord[] => {
    const found = new Set<ManifestRecord>();
    addInOrder(root, byDigest, found);
    for (const { digest } of found) for (const each of bySubject.get(digest) ?? []) addInOrder(each, byDigest, found);
    return [...found];
  };
  return newestFirst.flatMap((tag) => {
    const root = byDigest.get(tag.digest);
    if (root === undefined) return [];
    const manifests = ordered.get(root) ?? orderFrom(root);
    ordered.set(root, manifests);
    const last = attempts.get(tag.tag);
    const isSame = last?.replicationId === id && last.digest === tag.digest && last.manifestCount === manifests.length;
    return { tag, manifests, attempt: isSame ? last : undefined };
  });
}

/** Adds a manifest after all that it lists. It does not recurse, because indexes can be nested to any depth. */
function addInOrder(root: ManifestRecord, byDigest: ReadonlyMap<string, ManifestRecord>, ordered: Set<ManifestRecord>) {
  const opened = new Set<ManifestRecord>();
  const stack = [root];
  for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
    if (opened.has(top) || ordered.has(top)) ordered.add(top);
    else stack.push(top, ...top.manifests.flatMap(({ digest }) => byDigest.get(digest) ?? []));
    opened.add(top);
  }
}

/** Returns a replication as the API shows it, without the password. */
export function replicationView(view: CatalogView, record: ReplicationRecord): Replication {
  const { id: _id, team: _team, isTrusted: _trusted, sealedPassword: _password, ...shown } = record;
  const copies = tagCopiesOf(view, record);
  const copied = copies.filter(isCopied);
  const failures = isSuspended(view, record)
    ? [{ since: record.updatedAt, ...toDetail(msg('storage.owner-changed'), STORAGE_DETAIL_MAX) }]
    : copies.flatMap(({ attempt }) =>
        attempt?.failure ? { tag: attempt.tag, since: attempt.at, ...attempt.failure } : [],
      );
  const lastCopiedAt = copied
    .flatMap(({ attempt }) => attempt?.at ?? [])
    .sort()
    .at(-1);
  const pendingTags = copies.length - copied.length;
  return {
    ...shown,
    state: stateOf(failures.length, pendingTags),
    copiedTags: copied.length,
    pendingTags,
    ...(lastCopiedAt && { lastCopiedAt }),
    failures: failures.slice(0, FAILURES_LISTED),
  };
}

function stateOf(failedTags: number, pendingTags: number): 'failing' | 'copying' | 'synced' {
  if (failedTags > 0) return 'failing';
  return pendingTags > 0 ? 'copying' : 'synced';
}
