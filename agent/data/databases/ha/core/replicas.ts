import { ulid } from '../../../../../protocol/ids.ts';
import type { DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import type { Container } from '../../../../../protocol/schemas/foundation/host.ts';
import type { ActiveCopy, VolumeRecord } from '../../../../../protocol/schemas/storage/volume.ts';
import { staleReason } from '../../../../../protocol/workloads/container-status.ts';
import { overlay } from '../../../../foundation/catalog/core/overlay.ts';
import type { CatalogView, Write } from '../../../../foundation/catalog/core/verdict.ts';
import type { Context } from '../../../../foundation/lib/core/context.ts';
import { currentCopy, dataSinceOf, readVolume } from '../../../../storage/volumes/core/copies.ts';
import { type CopyChange, changeCopies } from '../../../../storage/volumes/core/copy-writes.ts';
import {
  contentsOf,
  databaseWrite,
  replicaVolumesOf,
  singleServerOf,
} from '../../../../storage/volumes/core/database-owners.ts';
import { deleteVolume } from '../../../../storage/volumes/core/volumes.ts';

/** Returns the container that has a role, unless its host no longer reports. */
export const holderOf = <C extends Pick<Container, 'roles' | 'hostStatus' | 'hostEngine'>>(
  containers: readonly C[],
  role: 'primary' | 'sync',
): C | undefined =>
  containers.find(
    (each) =>
      staleReason(each) === undefined && each.roles?.some(({ name, isOutranked }) => name === role && !isOutranked),
  );

/** Returns since when a database has its data. A replaced replica starts empty and clones it, which must not count as a loss. */
export const replicatedSinceOf = (view: CatalogView, volume: VolumeRecord): string =>
  [dataSinceOf(view, volume.stack, volume.name), volume.createdAt].sort()[0] ?? volume.createdAt;

/** The replica whose data a single server gets. `isComplete` means that it is known to have every commit. */
export interface Survivor {
  readonly replica: number;
  readonly isComplete: boolean;
}

/** Lists the current copies of the second and third replicas. That of the first is the copy of the database's own volume. */
export const replicaCopiesOf = (view: CatalogView, database: DatabaseRecord): ActiveCopy[] =>
  replicaVolumesOf(database)
    .slice(1)
    .flatMap(({ data }) => currentCopy(view, database.stack, data) ?? []);

/** Keeps the copies of replicas that may have commits of their own, as second histories of the database's volume. */
export const setAside = (database: DatabaseRecord, copies: readonly ActiveCopy[], context: Context): CopyChange[] =>
  copies
    .filter(({ isDisposable, isMissing }) => !isDisposable && !isMissing)
    .map((copy) => ({
      do: 'set-aside',
      copy,
      as: { volume: database.volume, id: ulid(context.nowMs, context.rng) },
      database: contentsOf(database),
    }));

/**
 * Makes a stopped replica's data that of a single server, without copying it. Unless it is known to have every commit, the data of
 * the other replicas stays too. The volumes of the replicas are deleted in the same write, because a steward that deleted them
 * later might still count these copies as theirs.
 */
export function takeData(
  view: CatalogView,
  database: DatabaseRecord,
  { replica, isComplete }: Survivor,
  context: Context,
): Write[] {
  const { stack, volume } = database;
  const first = currentCopy(view, stack, volume);
  const others = replicaCopiesOf(view, database);
  const survivor = others.find((copy) => copy.volume === `${volume}@${replica}`);
  const record = readVolume(view, stack, volume);
  const single = singleServerOf(database);
  const facts = { database: contentsOf(single), dataSince: record && replicatedSinceOf(view, record) };
  const changes = setAside(database, isComplete ? [] : others.filter((copy) => copy !== survivor), context);
  // A copy that is set aside has the first generation, so the survivor gets a new one even if it is the first replica's.
  const kept = survivor ?? (changes.length > 0 ? first : undefined);
  if (kept)
    changes.push({ do: 'reuse', copy: kept, as: { volume, id: ulid(context.nowMs, context.rng) }, with: facts });
  else if (first) changes.push({ do: 'describe', copy: first, with: facts });
  if (survivor && first && isComplete) changes.push({ do: 'delete', copy: first });
  const writes = [databaseWrite(single), ...changeCopies(view, ...changes)];
  const emptied = changes.flatMap(({ copy }) => (copy.volume === volume ? [] : copy.volume));
  const deletions = emptied.map((name) =>
    deleteVolume({ kind: 'volume.delete', stack, volume: name }, overlay(view, writes)),
  );
  return [...writes, ...deletions.flatMap((deletion) => (deletion.ok ? deletion.writes : []))];
}
