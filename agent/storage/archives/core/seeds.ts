import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { SeedRecord } from '../../../../protocol/schemas/storage/seed.ts';
import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { hideBlob } from '../../../images/blobs/records.ts';
import { putStack, readStack } from '../../../workloads/apps/core/stacks.ts';
import { readVolume, runningOperationOf } from '../../volumes/core/copies.ts';
import { volumeSeed } from '../../volumes/core/operations.ts';
import { startOperation } from '../../volumes/core/start-operation.ts';
import { volumeRecords } from '../../volumes/records.ts';
import { seedRecords } from '../records.ts';

/** A client that is interrupted between its upload and its deploy leaves a seed behind. */
const UNUSED_MS = 24 * 3_600_000;

/** Lists the versions of a directory that a stack has copied to a volume, the current one first. */
export const seedsOf = (view: CatalogView, stack: string, volume: string) =>
  view
    .list(seedRecords.prefix(stack))
    .flatMap(({ value }) => (value.volume === volume && value.copied ? { id: value.id, ...value.copied } : []))
    .sort((a, b) => b.sequence - a.sequence);

const notFound = (stack: string, id: string) => refuse('not-found', msg('archives.seed-not-found', { stack, id }));

const dropSeed = ({ stack, id, archive }: SeedRecord): Write[] => [
  { key: seedRecords.key(stack, id), value: undefined },
  hideBlob(archive.digest, true),
];

const isBeingCopied = (view: CatalogView, { stack, id }: SeedRecord): boolean =>
  view.list(volumeRecords.prefix(stack)).some(({ value }) => {
    const operation = runningOperationOf(view, value);
    return volumeSeed.is(operation) && operation.input.seed === id;
  });

/** Records a seed whose blob is replicated, and deletes one that was never used. Creates its stack if needed. */
export function addSeed({ stack, record }: CommandOf<'seed.add'>, view: CatalogView, context: DecideContext): Verdict {
  const all = view.list(seedRecords.prefix(stack)).map(({ value }) => value);
  const unused = all.find(
    (seed) => !seed.copied && context.nowMs - Date.parse(seed.createdAt) > UNUSED_MS && !isBeingCopied(view, seed),
  );
  if (unused === undefined && all.length >= limits.seedsPerStack)
    return refuse('conflict', msg('archives.too-many-seeds', { max: limits.seedsPerStack }));
  const newStack = readStack(view, stack) ? undefined : putStack({ kind: 'stack.put', stack }, view, context);
  if (newStack?.ok === false) return newStack;
  const key = seedRecords.key(stack, record.id);
  const writes = [...(newStack?.writes ?? []), { key, value: record }, ...(unused ? dropSeed(unused) : [])];
  return { ok: true, writes, body: {}, primaryKey: key };
}

export function deleteSeed({ stack, seed: id }: CommandOf<'seed.delete'>, view: CatalogView): Verdict {
  const key = seedRecords.key(stack, id);
  const seed = view.get(key);
  if (seed === undefined) return notFound(stack, id);
  if (isBeingCopied(view, seed)) return refuse('in-progress', msg('archives.seed-in-use', { id }));
  return { ok: true, writes: dropSeed(seed), body: {}, primaryKey: key };
}

/** Starts the operation that copies a seed to a volume. Creates the volume if needed. */
export function copySeed(command: CommandOf<'seed.copy'>, view: CatalogView, context: DecideContext): Verdict {
  const { kind: _kind, stack, volume: name, toHostId: hostId, ...input } = command;
  if (view.get(seedRecords.key(stack, input.seed)) === undefined) return notFound(stack, input.seed);
  const existing = readVolume(view, stack, name);
  if (existing === undefined && view.list(volumeRecords.prefix(stack)).length >= limits.volumesPerStack)
    return refuse('conflict', msg('volumes.too-many', { max: limits.volumesPerStack }));
  const volume: VolumeRecord = existing ?? { stack, name, sharing: 'shared', createdAt: timestamp(context) };
  const title = msg('operation-kinds.volume-seed', { volume: `${stack}/${name}` });
  return startOperation(volumeSeed, { volumes: [volume], hostId, title, input }, view, context);
}
