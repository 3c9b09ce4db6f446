import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { seedsOf } from '../../../storage/archives/core/seeds.ts';
import { currentCopy, readVolume } from '../../../storage/volumes/core/copies.ts';
import { pathParts } from '../../../workloads/apps/core/file-paths.ts';
import type { PinnedDocument } from './change-set.ts';
import { withDirectoryLabels } from './directory-labels.ts';
import type { Draft } from './draft.ts';
import { nestMounts } from './nest-mounts.ts';
import type { WrittenFiles } from './written-files.ts';

type Volume = NonNullable<PinnedDocument['volumes']>[number];
type Copy = CommandOf<'seed.copy'>;

/** What the host of a volume says that an update would do, or why it could not say. */
export type Comparison = Readonly<Record<'conflicts' | 'written' | 'removed', string[]>> | { readonly reason: Message };

export interface DirectoriesInput {
  readonly stack: string;
  readonly document: PinnedDocument;
  readonly overwrite?: readonly string[];
  readonly isRollback?: boolean;
  /** By volume, for each of the `pendingUpdates`. */
  readonly comparisons: ReadonlyMap<string, Comparison>;
}

const plain = (path: string): string => pathParts(path).join('/');

const storedSeed = (view: CatalogView, stack: string, { name, source }: Volume): string | undefined =>
  seedsOf(view, stack, name).find(({ digest }) => digest === source?.listing?.digest)?.id;

/** Lists the existing volumes whose directory the user has changed, or wants to overwrite. */
export const pendingUpdates = (
  view: CatalogView,
  { stack, document, overwrite = [], isRollback }: Omit<DirectoriesInput, 'comparisons'>,
) =>
  (document.volumes ?? []).flatMap((volume) => {
    const { name, seed, at, source: { path = '', listing } = {} } = volume;
    const copy = currentCopy(view, stack, name);
    const [base] = seedsOf(view, stack, name);
    const overwrites = overwrite.map(plain).includes(plain(path));
    if (listing === undefined || copy === undefined || (base?.digest === listing.digest && !overwrites)) return [];
    // The digest does not cover owners, which an overwrite sets.
    const stored = overwrites ? undefined : storedSeed(view, stack, volume);
    return {
      name,
      path,
      at,
      listing,
      base,
      overwrites,
      stored,
      seedId: isRollback ? stored : (seed?.id ?? stored),
      hostId: copy.hostId,
      adopted: copy.directory && { directory: copy.directory, host: copy.hostName },
    };
  });
type Update = ReturnType<typeof pendingUpdates>[number];

/** Decides whether a directory is copied, and reports what that does or what prevents it. */
function review(draft: Draft, { stack, comparisons, isRollback }: DirectoriesInput, update: Update): boolean {
  const { name, path, at, base, overwrites, listing } = update;
  const refuse = (message: Message) => {
    draft.report('warning', message, at);
    return false;
  };
  if (isRollback && update.seedId === undefined) return refuse(msg('stacks.directory-expired', { path }));
  const comparison = comparisons.get(name) ?? { reason: msg('catalog.not-synced') };
  if (update.adopted) {
    const isSame = !comparisons.has(name) || ('written' in comparison && comparison.written.length === 0);
    return !isSame && refuse(msg('stacks.directory-adopted', { path, ...update.adopted }));
  }
  if ('reason' in comparison) return overwrites || refuse(msg('stacks.directory-unchecked', { path, ...comparison }));
  const { conflicts, written, removed } = comparison;
  const names = listing.isComplete || update.stored ? written : [...written, '...'];
  const { isAutomatic, plannedHostId } = readVolume(draft.view, stack, name) ?? {};
  const beganEmpty = isAutomatic === true || plannedHostId !== undefined;
  if (!overwrites && base === undefined && !beganEmpty && names.length > 0)
    return refuse(msg('stacks.directory-untracked', { path, names }));
  if (!overwrites && conflicts.length > 0) return refuse(msg('stacks.directory-conflict', { path, names: conflicts }));
  if (conflicts.length > 0)
    draft.report('warning', msg('stacks.directory-overwritten', { path, names: conflicts }), at);
  if (removed.length > 0) draft.report('warning', msg('stacks.directory-removals', { path, names: removed }), at);
  if (names.length > 0) draft.report('note', msg('stacks.directory-updated', { path, names }), at);
  return true;
}

/** Plans what a deploy copies to existing volumes. The returned document says what each volume holds afterwards. */
export function draftDirectories(draft: Draft, input: DirectoriesInput, written: WrittenFiles) {
  const { stack, document } = input;
  const unlisted = reportUnlisted(draft, input);
  const { commands, undo, seeds, skipped } = draftUpdates(draft, input);
  const outdated = new Set([...unlisted, ...skipped]);
  const nested = nestMounts(draft, stack, document, outdated, written);
  checkOverwrites(draft, input, nested);
  const volumes = nested.volumes?.map((volume) => resultOf(draft.view, input, volume, outdated.has(volume.name)));
  const apps = nested.apps.map((app) => withDirectoryLabels(draft.before, { ...input, volumes, outdated }, app));
  return { document: { ...nested, apps, ...(volumes && { volumes }) }, commands, undo, seeds, outdated };
}

/** Returns the existing volumes for which the request lists no files. They keep what they have, which is noted for a directory. */
function reportUnlisted(draft: Draft, { stack, document: { volumes = [] } }: DirectoriesInput): string[] {
  const unlisted = volumes.filter(({ name, source }) => !source?.listing && currentCopy(draft.view, stack, name));
  for (const { name: volume, seed, at } of unlisted)
    if (seed) draft.report('note', msg('stacks.seeded-before', { volume }), at);
  return unlisted.map(({ name }) => name);
}

/** Copies each changed directory to its volume. Also lists the volumes that are skipped, and those whose seed is yet to be uploaded. */
function draftUpdates(draft: Draft, input: DirectoriesInput) {
  const commands: Copy[] = [];
  const undo: Copy[] = [];
  const seeds: string[] = [];
  const skipped: string[] = [];
  for (const update of pendingUpdates(draft.view, input)) {
    const { name, seedId, base, at } = update;
    if (!review(draft, input, update)) skipped.push(name);
    else if (seedId === undefined) seeds.push(name);
    else {
      const command = copyCommandOf(input.stack, update, seedId);
      if (draft.apply(command, { at })) commands.push(command);
      if (base) undo.push({ ...command, seed: base.id, digest: base.digest, mode: 'update' });
    }
  }
  return { commands, undo, seeds, skipped };
}

const copyCommandOf = (stack: string, { name, hostId, listing, overwrites }: Update, seed: string): Copy => ({
  kind: 'seed.copy',
  stack,
  volume: name,
  seed,
  toHostId: hostId,
  digest: listing.digest,
  mode: overwrites ? 'overwrite' : 'update',
});

/** Reports each path of `--overwrite` that is not a mounted directory of the request. */
function checkOverwrites(draft: Draft, { overwrite = [] }: DirectoriesInput, { volumes = [] }: PinnedDocument): void {
  const listed = volumes.flatMap(({ source }) => (source?.listing ? plain(source.path) : []));
  for (const path of overwrite)
    if (!listed.includes(plain(path))) draft.report('error', msg('stacks.directory-unknown', { path }));
}

function resultOf(
  view: CatalogView,
  { stack, isRollback }: DirectoriesInput,
  volume: Volume,
  isOutdated: boolean,
): Volume {
  const { name, source, seed } = volume;
  if (source === undefined) return volume;
  const { path } = source;
  const digest = isOutdated ? seedsOf(view, stack, name)[0]?.digest : source.listing?.digest;
  if (digest === undefined) return { ...volume, source: { path } };
  const seedId = isRollback ? storedSeed(view, stack, volume) : seed?.id;
  return {
    ...volume,
    source: { path, listing: { digest, entries: [], isComplete: false } },
    seed: { directory: path, ...(seedId && { id: seedId }) },
  };
}
