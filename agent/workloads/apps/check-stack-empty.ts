import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { WithExtensions } from '../../foundation/lib/extensions.ts';
import { stackEmptyCheck } from './extension-points.ts';
import { appRecords } from './records.ts';

const LISTED_MAX = 5;

type Deps = WithExtensions & { readonly records: CatalogView };

/** Checks that nothing is left in a stack, so that its record can be deleted. @throws ShoalError conflict */
export function checkStackEmpty({ records, extensions }: Deps, stack: string): void {
  const apps = records.list(appRecords.prefix(stack)).map(({ value }) => value.name);
  if (apps.length > 0) {
    const items = apps.slice(0, LISTED_MAX);
    const count = apps.length - LISTED_MAX;
    const named = count > 0 ? msg('apps.and-more', { items, count }) : items;
    throw new ShoalError('conflict', msg('apps.stack-not-empty', { stack, apps: named }));
  }
  for (const check of extensions.all(stackEmptyCheck)) check(stack);
}

/** Says what is left in a stack, if anything is. */
export function whatIsLeftIn(deps: Deps, stack: string): Message | undefined {
  try {
    checkStackEmpty(deps, stack);
    return undefined;
  } catch (error) {
    if (error instanceof ShoalError) return error.codedMessage;
    throw error;
  }
}
