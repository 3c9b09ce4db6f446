import { msg } from '../../../protocol/messages/message.ts';
import { deletedOf, keyBeforeDeletion } from '../../foundation/catalog/core/deleted-records.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import type { Watch } from '../../foundation/lib/controllers/controller.ts';
import { whatIsLeftIn } from '../../workloads/apps/check-stack-empty.ts';
import { withoutDeploys } from '../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { deletedValue, type RepairView } from './core/repair.ts';
import { type RepairsDeps, SETTLE_MS } from './define-repairs.ts';

/**
 * Restores each deleted stack that is not empty. The steward that deleted it did not know of a record that another member wrote at the
 * same time, such as a volume. The key is the name of a stack.
 */
export function restoreStacks(deps: RepairsDeps, records: RepairView): void {
  const { controllers, catalog, steward, events, extensions } = deps;
  // A deleted stack has another name while its last one is taken. The key of its record changes with that name.
  const deleted = new RecordIndex(catalog, deletedOf(stackRecords.prefix()), ({ id }) => [
    catalog.stackNames.nameOf(id),
  ]);
  const affectedBy = (key: string): string[] => {
    // The keys of a stack's records have its name after their kind.
    const [, stack = ''] = (keyBeforeDeletion(key) ?? key).split('/');
    return catalog.get(stackRecords.key(stack)) === undefined && deleted.get(stack).length > 0 ? [stack] : [];
  };
  const watchCatalog: Watch = (onChange) =>
    catalog.onChange((keys) => {
      for (const key of keys) onChange(() => affectedBy(key), 'record');
    });
  const restoring = (stack: string): Write[] => {
    const key = stackRecords.key(stack);
    const last = deletedValue(records, key);
    if (last === undefined || whatIsLeftIn({ records, extensions }, stack) === undefined) return [];
    // The removal has deleted the content of its deploys.
    const message = msg('integrity.event-stack-restored', { stack });
    return [{ key, value: withoutDeploys(last) }, events.writeOf({ kind: 'stack.restored', stack, message })];
  };
  controllers.define({
    name: 'stack-repairs',
    watches: [watchCatalog],
    keys: () => deleted.terms(),
    stewardKey: stackRecords.key,
    requires: ['synced'],
    debounceMs: SETTLE_MS,
    async reconcile(stack) {
      if (restoring(stack).length === 0) return;
      await steward.change(stackRecords.key(stack), () => restoring(stack));
    },
  });
}
