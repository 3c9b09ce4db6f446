import { isRestore } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import { isStackOperation } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { runningOperationsOf } from '../../../foundation/operations/core/locks.ts';
import { isCopying } from '../../../stacks/deploys/core/progress.ts';
import { volumeFileRestore } from '../../../storage/volumes/core/operations.ts';

/** Checks whether a restore or a fork has yet to read a backup, or any backup. */
export function isBeingRestored(view: CatalogView, backupId?: string): boolean {
  const isWanted = ({ backup }: { readonly backup?: string }) => backupId === undefined || backup === backupId;
  return runningOperationsOf(view).some((operation) => {
    if (isStackOperation(operation)) return isCopying(operation) && isWanted(operation.input);
    if (volumeFileRestore.is(operation)) return isWanted(operation.input);
    if (!isRestore(operation) || operation.isCommitted) return false;
    return (
      isWanted(operation.input) || operation.input.volumes.some(({ data }) => data.replay && isWanted(data.replay))
    );
  });
}
