import type { StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import type { KeyPrefix, RecordKey } from './record-kind.ts';
import type { CatalogView } from './verdict.ts';

declare const isStackId: unique symbol;

/** The ID of a stack, which a rename does not change. Use it for whatever is kept outside the catalog, or hashed. */
export type StackId = string & { readonly [isStackId]: true };

/** The prefix of the stacks' own records. The `apps` module declares their kind. */
export const STACK_PREFIX = 'stacks/' as KeyPrefix<StackRecord>;

type Reader = Pick<CatalogView, 'get' | 'list'>;

/** Reads the record of a stack, for the modules that come before `apps`. */
export const stackAt = (view: Pick<CatalogView, 'get'>, name: string) =>
  view.get(`${STACK_PREFIX}${name}` as RecordKey<StackRecord>);

/** Returns the ID for a new stack: its name, or `NAME.2`, `NAME.3` and so on if renamed stacks have the earlier ones. */
export function freeStackId(name: string, taken: { has(id: string): boolean }): StackId {
  let id = name;
  for (let suffix = 2; taken.has(id); suffix++) id = `${name}.${suffix}`;
  return id as StackId;
}

/** Returns the name with which the stack of an ID was created. */
export const firstNameOf = (id: string): string => id.replace(/\.\d+$/, '');

/** Returns the ID of a stack, or the ID that it will get if it does not exist yet. */
export const stackIdOf = (view: Reader, name: string): StackId =>
  (stackAt(view, name)?.id as StackId | undefined) ??
  freeStackId(name, new Set(view.list(STACK_PREFIX).map(({ value }) => value.id)));

/** Returns the current name of the stack with an ID, or its first name if it does not exist. */
export function stackNameOf(view: Reader, id: string): string {
  if (stackAt(view, id)?.id === id) return id;
  return view.list(STACK_PREFIX).find(({ value }) => value.id === id)?.value.name ?? firstNameOf(id);
}
