import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { StackDocument } from '../../../protocol/schemas/stacks/stack-document.ts';
import type { ComposeSource } from '../../../protocol/schemas/stacks/stack-source.ts';
import { hashSeed, listingOf, packSeed, type SeedItem } from '../../../protocol/storage/seed-archive.ts';
import { fromAllContainers } from '../../../protocol/workloads/extra-containers.ts';
import { seedsOf } from '../../storage/archives/core/seeds.ts';
import { seedRecords } from '../../storage/archives/records.ts';
import { COMPARE_MS } from '../../storage/archives/seeds.ts';
import { readVolume } from '../../storage/volumes/core/copies.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';
import type { ChangeSet, PinnedDocument } from './core/change-set.ts';
import { type Comparison, pendingUpdates } from './core/plan-directories.ts';
import type { StacksDeps } from './deps.ts';
import type { DirectoryReader } from './source/plan-request.ts';

/** Asks the hosts of a stack's volumes what the changes in its directories would do there. */
export async function compareDirectories(
  { records, seeds, clock }: StacksDeps,
  input: Parameters<typeof pendingUpdates>[1],
  signal: AbortSignal,
): Promise<Map<string, Comparison>> {
  const comparisons = new Map<string, Comparison>();
  const updates = pendingUpdates(records, input);
  if (updates.length === 0) return comparisons;
  const late = new AbortController();
  const limited = AbortSignal.any([signal, late.signal]);
  using timer = new DisposableStack();
  timer.defer(clock.after(COMPARE_MS, () => late.abort()));
  for (const { name: volume, path, listing, stored, hostId } of updates) {
    const request = { stack: input.stack, volume, listing, ...(stored && { seedId: stored }) };
    try {
      comparisons.set(volume, await seeds.compare(hostId, request, limited));
    } catch (error) {
      if (late.signal.aborted) comparisons.set(volume, { reason: msg('stacks.directory-slow', { path }) });
      else if (error instanceof ShoalError) comparisons.set(volume, { reason: error.codedMessage });
      else throw error;
    }
  }
  return comparisons;
}

/** Adds what each mounted directory holds, as the client has listed it or as `read` finds it. */
export async function withListings(
  document: StackDocument,
  listed: NonNullable<ComposeSource['directories']>,
  read: DirectoryReader,
): Promise<StackDocument> {
  const volumes = structuredClone(document.volumes ?? []);
  const count = volumes.filter(({ seed }) => seed).length;
  let entryCount = 0;
  for (const volume of volumes) {
    const { seed, source } = volume;
    if (source === undefined) continue;
    const { listing, seedId } = listed.find(({ path }) => path === source.path) ?? {};
    if (seedId) volume.seed = { directory: source.path, ...seed, id: seedId };
    if (listing) source.listing = listing;
    const items = seed && !listing ? read(source.path) : undefined;
    if (items === undefined) continue;
    const entries = await hashSeed(items);
    // Directories can contain each other, so one file can count many times.
    entryCount += entries.length;
    if (entryCount > 2 * limits.seedEntries) throw new ShoalError('too-large', msg('stacks.too-large'));
    source.listing = listingOf(entries, count);
  }
  return volumes.length === 0 ? document : { ...document, volumes };
}

async function* withOwner(
  items: NonNullable<ReturnType<DirectoryReader>>,
  owner: { uid: number; gid: number },
): AsyncGenerator<SeedItem> {
  for await (const item of items)
    yield item.entry.uid || item.entry.gid ? item : { ...item, entry: { ...item.entry, ...owner } };
}

/** Stores directories of a request as seeds. Files without an owner belong to a writer's numeric `user`, or to root. */
export async function importSeeds(
  { seeds }: StacksDeps,
  { stack, document, read }: { stack: string; document: PinnedDocument; read: DirectoryReader },
  names: readonly string[],
  { actor, signal }: PlanContext,
): Promise<PinnedDocument> {
  const volumes = structuredClone(document.volumes ?? []);
  for (const { name, seed, source } of volumes) {
    const items = source && names.includes(name) && read(source.path);
    if (!seed || !items) continue;
    const users = document.apps.flatMap(({ spec }) =>
      fromAllContainers(spec, ({ user = '', volumes: mounts = [] }) =>
        mounts.some((mount) => mount.name === name && !mount.readOnly) ? [user] : [],
      ),
    );
    const [uid = 0, gid = 0] =
      users
        .find((user) => /^\d+(:\d+)?$/.test(user))
        ?.split(':')
        .map(Number) ?? [];
    const archive = packSeed(withOwner(items, { uid, gid }));
    seed.id = await seeds.add(stack, name, archive, actor, signal);
  }
  return { ...document, volumes };
}

/** Returns the commands that delete the seeds of a stack whose volumes do not exist. */
export const orphanSeedDeletionsOf = ({ records }: StacksDeps, stack: string): Command[] =>
  records
    .list(seedRecords.prefix(stack))
    .filter(({ value }) => readVolume(records, stack, value.volume) === undefined)
    .map(({ value }) => ({ kind: 'seed.delete', stack, seed: value.id }));

/** Returns the commands that delete the stored versions of a volume's directory, except the latest ones. */
export const oldSeedDeletionsOf = ({ records }: StacksDeps, stack: string, volume: string, keep: number): Command[] =>
  seedsOf(records, stack, volume)
    .slice(keep)
    .map(({ id: seed }) => ({ kind: 'seed.delete', stack, seed }));

/** Returns the commands that delete the seeds which neither a later deploy nor a rollback needs. */
export const seedDeletionsOf = (
  deps: StacksDeps,
  stack: string,
  { document: { volumes = [] }, setup }: ChangeSet,
  hasSucceeded: boolean,
): Command[] =>
  volumes.flatMap(({ name, seed: { id: seed } = {} }): Command[] => {
    // The host's record of the copy may arrive after the end of its operation.
    const isCopied =
      seedsOf(deps.records, stack, name).some(({ id }) => id === seed) ||
      (hasSucceeded &&
        setup.some((command) => command.kind === 'seed.copy' && command.digest && command.seed === seed));
    const old = oldSeedDeletionsOf(deps, stack, name, limits.seedVersions);
    return seed === undefined || isCopied ? old : [{ kind: 'seed.delete', stack, seed }, ...old];
  });
