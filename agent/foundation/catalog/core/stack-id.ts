import { projectNameOf } from '../../../../protocol/compose/mapping/names.ts';
import type { StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import { withDeletedStacks } from './deleted-stacks.ts';
import { ifReadable } from './reading.ts';
import type { KeyPrefix, RecordKey } from './record-kind.ts';
import type { CatalogView } from './verdict.ts';

declare const isStackId: unique symbol;

/** The ID of a stack, which a rename does not change. Use it for whatever is kept outside the catalog, or hashed. */
export type StackId = string & { readonly [isStackId]: true };

/** The prefix of the stacks' own records. The `apps` module declares their kind. */
export const STACK_PREFIX = 'stacks/' as KeyPrefix<StackRecord>;

/** Reads the record of a stack, for the modules that come before `apps`. */
export const stackAt = (view: Pick<CatalogView, 'get'>, name: string) =>
  view.get(`${STACK_PREFIX}${name}` as RecordKey<StackRecord>);

/** Returns the ID for a new stack: its name, or `NAME.2`, `NAME.3` and so on if stacks with other names have the earlier ones. */
export function freeStackId(name: string, taken: { has(id: string): boolean }): StackId {
  let id = name;
  for (let suffix = 2; taken.has(id); suffix++) id = `${name}.${suffix}`;
  return id as StackId;
}

/** Returns the name with which the stack of an ID was created. */
export const firstNameOf = (id: string): string => id.replace(/\.\d+$/, '');

const namesIn = (view: CatalogView) =>
  withDeletedStacks(new Map(view.listReadable(STACK_PREFIX).map(({ value }) => [value.id, value.name])), view);

/** Returns the ID of a stack, or the ID that it will get if it does not exist yet. */
export function stackIdOf(view: CatalogView, name: string): StackId {
  // The key of an unreadable record still has the ID.
  const id = ifReadable(() => stackAt(view, name)?.id, view.stackIdOf?.(name)) ?? stackAt(view, name)?.id;
  if (id !== undefined) return id as StackId;
  const names = namesIn(view);
  return ([...names].find(([, each]) => each === name)?.[0] as StackId | undefined) ?? freeStackId(name, names);
}

/** Returns the Compose project of a stack, which is also the namespace of the images that it builds. A rename keeps it. */
export const projectOfStack = (view: CatalogView, name: string): string => projectNameOf(stackIdOf(view, name));

/** Returns the name of the stack with an ID, also of one that has been deleted. */
export const stackNameOf = (view: CatalogView, id: string): string =>
  ifReadable(() => stackAt(view, id)?.id, id) === id ? id : (namesIn(view).get(id) ?? firstNameOf(id));

type Version = Partial<Pick<StackRecord, 'name' | 'createdAt' | 'lastRename'>>;

/** Checks whether a version of a stack's record that has lost a conflict has a later rename than the one that has won. */
export const hasLaterRename = (lost: Version, kept: Version): boolean =>
  lost.createdAt === kept.createdAt && (lost.lastRename?.atMs ?? 0) > (kept.lastRename?.atMs ?? 0);

/** Returns a stack's name. A later write from behind a partition must not undo a rename even for a moment, or its apps would start twice. */
export function latestNameOf(kept: Version, lost: readonly Version[]): string | undefined {
  const latest = lost.reduce((best, each) => (hasLaterRename(each, best) ? each : best), kept);
  return latest === kept ? kept.name : latest.lastRename?.name;
}
