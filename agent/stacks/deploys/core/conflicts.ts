import type { DeployState, StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import { historyOf } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { chunkRecords } from '../records.ts';
import { remainingOf } from './inventory.ts';
import { superseding } from './operation-types.ts';
import { deployStateWrite, ifRunning } from './stacks.ts';

/** Checks whether the change set of a state's latest operation or revision is stored. */
const hasContent = (view: CatalogView, stack: string, state: DeployState | undefined): boolean =>
  [state?.operationId, state?.revisions.at(-1)?.operationId].some(
    (id) => id !== undefined && view.get(chunkRecords.key(stack, id, 0)) !== undefined,
  );

/** Takes the settings and the deploy state each from the record that changed them later. Returns `kept` itself if that has both. */
function merge(view: CatalogView, kept: StackRecord, lost: StackRecord): StackRecord {
  const { settingsMs = Date.parse(kept.createdAt), deploysMs = 0 } = kept.changed ?? {};
  const settings = (lost.changed?.settingsMs ?? 0) > settingsMs ? lost : kept;
  // The history outlives a stack. Without content, its deploys belong to an earlier stack of this name.
  const isOfThisStack = kept.deploys !== undefined || hasContent(view, kept.name, lost.deploys);
  const source = isOfThisStack && (lost.changed?.deploysMs ?? 0) > deploysMs ? lost : kept;
  if (settings === kept && source === kept) return kept;
  const { deploys: _, ...fields } = settings;
  return {
    ...fields,
    name: kept.name,
    ...(source.deploys && { deploys: source.deploys }),
    changed: { settingsMs: settings.changed?.settingsMs ?? settingsMs, deploysMs: source.changed?.deploysMs ?? 0 },
  };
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
  const [key, kept] = [stackRecords.key(stack), readStack(view, stack)];
  for (const { value: lost } of view.list(historyOf(key))) {
    const merged = kept && merge(view, kept, lost);
    const orphans = [kept, lost]
      .flatMap((each) => ifRunning(view, each?.deploys) ?? [])
      .filter(({ id }) => id !== merged?.deploys?.operationId);
    const writes = [
      ...(merged === kept ? [] : [{ key, value: merged }]),
      ...orphans.slice(0, 1).map((orphan) => superseding(orphan, nowMs)),
    ];
    if (writes.length > 0) return writes;
  }
  // A removal that deleted the whole record leaves no history. It shows in the deleted content of the latest revision.
  const latest = kept?.deploys?.revisions.at(-1);
  if (
    !kept?.deploys ||
    !latest ||
    ifRunning(view, kept.deploys) ||
    !isDeleted(chunkRecords.key(stack, latest.operationId, 0))
  )
    return [];
  const { operationId, createdAt, inventory } = kept.deploys;
  return [
    deployStateWrite(view, stack, {
      operationId,
      createdAt,
      inventory: remainingOf(view, stack, inventory),
      revisions: [],
      isRemoved: true,
    }),
  ];
}
