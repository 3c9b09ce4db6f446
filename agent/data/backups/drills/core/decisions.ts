import Type from 'typebox';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import { TableRestore } from '../../../../../protocol/schemas/data/backups/restore.ts';
import { DrillInput } from '../../../../../protocol/schemas/data/backups/schedule.ts';
import { UpdateInput } from '../../../../../protocol/schemas/data/update.ts';
import { Name } from '../../../../../protocol/schemas/foundation/common.ts';
import type { OperationRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import { hashHex } from '../../../../foundation/lib/core/hash.ts';
import { compareText } from '../../../../foundation/lib/core/order.ts';
import { runningOperationsOf } from '../../../../foundation/operations/core/locks.ts';
import { operationType } from '../../../../foundation/operations/core/operation-type.ts';
import { forkOf } from '../../../../workloads/apps/core/stacks.ts';
import { runningBackups } from '../../core/operations.ts';
import { backupOriginOf } from '../../core/owners.ts';
import { nextBackupMs } from '../../schedules/core/due.ts';
import { scheduleKeyOf } from '../../schedules/records.ts';
import { canDrill } from './results.ts';

/** Each team, and the mesh admins, can have one of them. */
const DRILLS_AT_ONCE = 2;
const BACKUP_SOON_MS = 3_600_000;

export const drillOperation = operationType('drill', Type.Object({ ...DrillInput.properties, copy: Name }));

export const tableOperation = operationType('table-restore', TableRestore);

/** The later `updates` module runs it. Its trial takes turns with drills, and their controller removes what it leaves. */
export const updateOperation = operationType('update', UpdateInput);

/** Checks whether an operation makes a temporary fork. */
export const hasCopy = (operation: OperationRecord | undefined) =>
  drillOperation.is(operation) || tableOperation.is(operation) || updateOperation.is(operation);

/** Lists the drills and the updates with a trial that run or wait, oldest first. */
export const takingTurnsOf = (view: CatalogView) =>
  runningOperationsOf(view)
    .filter(hasCopy)
    .filter((each) => drillOperation.is(each) || (updateOperation.is(each) && each.input.action === 'update'))
    .sort((a, b) => compareText(a.id, b.id));

/** Lists the drills that run or wait, oldest first. */
export const runningDrillsOf = (view: CatalogView) =>
  runningOperationsOf(view)
    .filter(drillOperation.is)
    .sort((a, b) => compareText(a.id, b.id));

/** All drills of a stack use one name, because a team keeps each name that it has used. Another team cannot guess it. */
export function copyNameOf(view: CatalogView, stack: string, purpose: 'drill' | 'table' | 'trial'): string {
  const { stackCreatedAt, owner } = backupOriginOf(view, stack);
  const hash = hashHex([stack, stackCreatedAt, owner?.createdAt].join(' '));
  return `${stack.slice(0, 24).replace(/-+$/, '')}-${purpose}-${hash.slice(0, 8)}`;
}

/** Returns the stack of which an operation has made this copy, if that operation has ended. */
export function sourceOfLeftover(view: CatalogView, copy: string): string | undefined {
  const { drill, source } = forkOf(view, copy) ?? {};
  return drill && !runningOperationsOf(view).some((each) => hasCopy(each) && each.input.copy === copy)
    ? source
    : undefined;
}

/** Checks whether a backup of a stack, or of the whole mesh, runs or is due soon. A drill with nothing to prove waits for it. */
export const isBackupComing = (view: CatalogView, stack: string, nowMs: number): boolean =>
  runningBackups(view).some((backup) => (backup.stack ?? stack) === stack) ||
  Math.min(nextBackupMs(view, stack), nextBackupMs(view, undefined)) - nowMs < BACKUP_SOON_MS;

export function startDrill(
  { kind: _, stack, ...given }: CommandOf<'drill.start'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  if (!canDrill(view, stack)) return refuse('not-found', msg('stacks.not-found', { stack }));
  const { schedule: __, ...saved } = view.get(scheduleKeyOf(stack))?.drill ?? {};
  const input = { ...saved, ...given, copy: copyNameOf(view, stack, 'drill') };
  const title = msg('operation-kinds.drill', { stack });
  return drillOperation.start({ stack, subject: { type: 'stack' }, title, locks: ['drill'], input }, view, context);
}

/**
 * Selects the drills that may run: the oldest one of each of the first teams. A selected drill stays selected until it ends.
 *
 * @param drills oldest first
 */
export const drillsInTurn = <T>(drills: readonly T[], teamOf: (drill: T) => string | undefined): T[] =>
  [...Map.groupBy(drills, teamOf).values()].slice(0, DRILLS_AT_ONCE).flatMap((ofTeam) => ofTeam.slice(0, 1));
