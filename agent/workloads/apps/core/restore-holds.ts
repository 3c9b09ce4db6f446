import type { RestoreRecord } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import { isRestore } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { runningOperationsOf } from '../../../foundation/operations/core/locks.ts';

/** Checks whether a restore has begun to stop its apps, and has not failed since. */
export const hasStoppedApps = ({ facts, problem }: RestoreRecord): boolean =>
  problem === undefined && facts?.hasStoppedApps === true;

/** Returns the restore that keeps an app stopped. Its record says so, which outlasts any agent, and ends with the operation. */
export const restoreHolding = (view: CatalogView, stack: string, app: string): RestoreRecord | undefined =>
  runningOperationsOf(view)
    .filter(isRestore)
    .filter((restore) => hasStoppedApps(restore) && !restore.facts?.hasReleasedApps)
    .find(({ input }) => input.inPlace?.apps.some((each) => each.stack === stack && each.name === app));

/** Lists the stacks whose volumes or apps a restore changes. */
const stacksOfRestore = ({ stack, input }: RestoreRecord): string[] => [
  ...new Set([stack, ...[...input.volumes, ...(input.inPlace?.apps ?? [])].map((each) => each.stack)]),
];

/** Returns the running restore in place that changes a stack, which may only have one of its databases. */
export const runningRestoreOf = (view: CatalogView, stack: string): RestoreRecord | undefined =>
  runningOperationsOf(view)
    .filter(isRestore)
    .find((restore) => restore.input.inPlace !== undefined && stacksOfRestore(restore).includes(stack));
