import type { StackRestoreRequest } from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { currentSecret } from '../../../stacks/deploys/core/plan-objects.ts';
import { planRestore } from '../../../stacks/deploys/snapshots/core/plan-restore.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { deployStateOf } from '../../../workloads/apps/core/stacks.ts';
import { dataOf, type SavedStack } from './core/saved-stack.ts';
import type { StackBackupsDeps } from './deps.ts';

/** Checks whether a secret has the value that it had in a backup. */
export function isUnchanged(
  { secretValues }: StackBackupsDeps,
  views: readonly [CatalogView, CatalogView],
  stack: string,
  name: string,
): boolean {
  const [before, after] = views.map((view) => {
    const encrypted = currentSecret(view, stack, name);
    return encrypted && secretValues.decrypt({ stack, name, encrypted }).toString('base64');
  });
  return before === after;
}

/** Decides which volume gets which data, by the rules of a stack snapshot. */
export function planData(deps: StackBackupsDeps, view: CatalogView, saved: SavedStack, request: StackRestoreRequest) {
  const { stack, backup, records: old } = saved;
  const members = saved.volumes.map(({ copy, database, stored }) => {
    // A database that was created again, as by an earlier restore, accepts the data if it has the same password.
    const isSame = database && isUnchanged(deps, [old, view], database.stack, database.passwordSecret);
    const createdAt = (isSame && readDatabase(view, database.stack, database.name)?.createdAt) || '';
    return { ...copy, stored, ...(database && { database: { ...database, createdAt } }) };
  });
  const revision = deployStateOf(old, stack)?.revisions.at(-1);
  return planRestore(
    view,
    { stack, members, notices: [], ...(revision && { revision }) },
    request,
    ({ stack, volume, hostId, stored }) => {
      const { createdAt: _, ...settings } = stored.settings;
      return { stack, volume, hostId, settings, ...dataOf(backup, stored) };
    },
  );
}
