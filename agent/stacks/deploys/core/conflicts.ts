import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import type { DeployState, StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import { historyOf } from '../../../foundation/catalog/core/record-kind.ts';
import { hasLaterRename } from '../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { withStop } from '../../../workloads/apps/core/stopped-stacks.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { chunkRecords } from '../records.ts';
import { mergeHistories, withHistory } from './history.ts';
import { remainingOf } from './inventory.ts';
import { superseding } from './operation-types.ts';
import { deployStateWrite, ifRunning, isFirstDeployUndone } from './stacks.ts';

/** Checks whether the change set of a state's latest operation or current deploy is stored. */
const hasContent = (view: CatalogView, stack: string, state: DeployState | undefined): boolean =>
  [state?.operationId, state?.retained.at(-1)].some(
    (id) => id !== undefined && view.get(chunkRecords.key(stack, id, 0)) !== undefined,
  );

/** Returns the record whose deploy state holds: the later one, unless that is a failed first deploy and the other side has one that worked. */
function deployedLast(view: CatalogView, kept: StackRecord, lost: StackRecord): StackRecord {
  // The history outlives a stack. Without content, its deploys belong to an earlier stack of this name.
  if (kept.deploys === undefined && !hasContent(view, kept.name, lost.deploys)) return kept;
  const isLostLater = (lost.changed?.deploysMs ?? 0) > (kept.changed?.deploysMs ?? 0);
  const later = isLostLater ? lost : kept;
  const earlier = isLostLater ? kept : lost;
  const hasWorked = earlier.deploys?.retained.at(-1) !== undefined && hasContent(view, kept.name, earlier.deploys);
  return hasWorked && isFirstDeployUndone(later) ? earlier : later;
}

/** Takes the settings, the deploy state and the stop each from the record that changed them later, and the deploys of both. Returns `kept` itself if that has all. */
function merge(view: CatalogView, kept: StackRecord, lost: StackRecord, nowMs: number): StackRecord {
  const { settingsMs = Date.parse(kept.createdAt) } = kept.changed ?? {};
  const settings = (lost.changed?.settingsMs ?? 0) > settingsMs ? lost : kept;
  const source = deployedLast(view, kept, lost);
  const [own = [], other = []] = source === kept ? [kept.history, lost.history] : [lost.history, kept.history];
  const history = mergeHistories(own, other, source.changed?.deploysMs || Date.parse(kept.createdAt), nowMs);
  const isStopLater = lost.createdAt === kept.createdAt && (lost.changed?.stopMs ?? 0) > (kept.changed?.stopMs ?? 0);
  if (settings === kept && source === kept && history === own && !isStopLater) return kept;
  const { deploys: _, stop: __, ...fields } = settings;
  const { stop, changed: { stopMs } = {} } = isStopLater ? lost : kept;
  const merged = {
    ...fields,
    name: kept.name,
    ...(source.deploys && { deploys: source.deploys }),
    ...(stop && { stop }),
    changed: {
      settingsMs: settings.changed?.settingsMs ?? settingsMs,
      deploysMs: source.changed?.deploysMs ?? 0,
      ...(stopMs && { stopMs }),
    },
  };
  return withHistory(merged, history);
}

/** Keeps the pins of both sides, because a data path has its data on that host, even if the deploy that pinned it has lost. */
function keepPins(view: CatalogView, merged: StackRecord, sides: readonly StackRecord[]): StackRecord {
  const { name, deploys } = merged;
  if (deploys === undefined) return merged;
  // A removal, which may give up the pins, deletes the content of all deploys.
  const missing = sides
    .flatMap((side) => (hasContent(view, name, side.deploys) ? Object.entries(side.deploys?.inventory.pins ?? {}) : []))
    .filter(([path]) => !Object.hasOwn(deploys.inventory.pins, path));
  if (missing.length === 0) return merged;
  const pins = { ...deploys.inventory.pins, ...Object.fromEntries(missing) };
  return { ...merged, deploys: { ...deploys, inventory: { ...deploys.inventory, pins } } };
}

/**
 * Keeps the time to live that a user chose later. A deploy without `--ttl` only carries the old one along, so it must not undo
 * a `--ttl none` on the other side. A stack that has none gets none, because it may have been removed with the wish to keep its data.
 */
function keepExpiry(merged: StackRecord, kept: StackRecord, lost: StackRecord): StackRecord {
  const chosenMs = (record: StackRecord) => record.changed?.expiryMs ?? 0;
  const chooser = lost.createdAt === kept.createdAt && chosenMs(lost) > chosenMs(kept) ? lost : kept;
  if (chosenMs(chooser) === 0 || (merged === kept && chooser === kept)) return merged;
  const marked = { ...merged, changed: { ...merged.changed, expiryMs: chosenMs(chooser) } };
  if (merged.deploys?.expiresAt === undefined) return marked;
  const { expiresAt: _, temporarySince: __, ...deploys } = merged.deploys;
  const { expiresAt, temporarySince } = chooser.deploys ?? {};
  return { ...marked, deploys: { ...deploys, ...withoutUndefined({ expiresAt, temporarySince }) } };
}

/** Keeps the later rename, because the version that has lost will expire. `kept` already has its name. */
function keepRename(merged: StackRecord, kept: StackRecord, lost: StackRecord): StackRecord {
  const { lastRename } = hasLaterRename(lost, kept) ? lost : kept;
  return lastRename === undefined || lastRename === merged.lastRename ? merged : { ...merged, lastRename };
}

/** Returns the write for a stop whose operation has ended halfway. A stack stays in the bin without any containers, and otherwise starts. */
export function settleStop(view: CatalogView, stack: string, nowMs: number): Write[] {
  const record = readStack(view, stack);
  if (record?.stop === undefined) return [];
  const { runningApps, ...stop } = record.stop;
  const hasEnded = readOperation(view, stop.operationId)?.finishedAt !== undefined;
  if (!hasEnded || (stop.reason === 'bin' && runningApps === undefined)) return [];
  const value = stop.reason === 'bin' ? withStop(record, stop) : withStop(record, undefined, nowMs);
  return [{ key: stackRecords.key(stack), value }];
}

/**
 * Returns the next writes that settle a conflict over a stack's record, so that a change of its settings on one side of a
 * partition and a deploy or a removal on the other both hold. An operation that has lost is ended.
 *
 * @param isDeleted checks whether a key has a tombstone
 */
export function settleConflict(
  view: CatalogView,
  stack: string,
  isDeleted: (key: string) => boolean,
  nowMs: number,
): Write[] {
  const key = stackRecords.key(stack);
  const kept = readStack(view, stack);
  for (const { value: lost } of view.list(historyOf(key))) {
    const settled = kept && keepRename(keepExpiry(merge(view, kept, lost, nowMs), kept, lost), kept, lost);
    const merged = settled && kept && keepPins(view, settled, [kept, lost]);
    const orphans = [kept, lost]
      .flatMap((each) => ifRunning(view, each?.deploys) ?? [])
      .filter(({ id }) => id !== merged?.deploys?.operationId);
    const writes = [
      ...(merged === kept ? [] : [{ key, value: merged }]),
      ...orphans.slice(0, 1).map((orphan) => superseding(orphan, nowMs)),
    ];
    if (writes.length > 0) return writes;
  }
  if (!kept?.deploys || ifRunning(view, kept.deploys)) return [];
  const retained = kept.deploys.retained.filter((id) => !isDeleted(chunkRecords.key(stack, id, 0)));
  if (retained.length === kept.deploys.retained.length) return [];
  // The other side did not know that an earlier deploy had succeeded, and has deleted its content.
  if (retained.at(-1) === kept.deploys.retained.at(-1))
    return [deployStateWrite(view, stack, { ...kept.deploys, retained })];
  // A removal that deleted the whole record leaves no history. It shows in the deleted content of the current deploy.
  const { operationId, createdAt, inventory } = kept.deploys;
  const removed = {
    operationId,
    createdAt,
    inventory: remainingOf(view, stack, inventory),
    retained: [],
    isRemoved: true,
  };
  return [deployStateWrite(view, stack, removed, undefined, [])];
}
