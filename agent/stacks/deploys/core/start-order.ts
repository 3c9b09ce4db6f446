import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { databaseOf } from './database-parts.ts';

/** Groups the apps of a stack in the order in which they start: its databases, and then each app after its dependencies. */
export function startOrderOf(
  view: CatalogView,
  stack: string,
  dependencies: ReadonlyMap<string, readonly string[] | undefined>,
): string[][] {
  const all = view.list(appRecords.prefix(stack)).map(({ value }) => value.name);
  const groups = [all.filter((name) => databaseOf(view, stack, 'app', name))];
  for (let left = all.filter((name) => !groups[0]?.includes(name)); left.length > 0;) {
    const free = left.filter((name) => !dependencies.get(name)?.some((other) => left.includes(other)));
    const group = free.length > 0 ? free : left;
    groups.push(group);
    left = left.filter((name) => !group.includes(name));
  }
  return groups.filter((group) => group.length > 0);
}
