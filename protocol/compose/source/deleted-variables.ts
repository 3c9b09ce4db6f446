import { posix } from 'node:path';
import { entryNamesOf } from '../loader/read-env-files.ts';
import type { Lookup, Usage } from '../project.ts';
import type { StackSource } from './stack-source.ts';

/** A variable that was deleted from an env file, although the files still refer to it by name. */
export interface DeletedVariable {
  readonly name: string;
  /** The places that get no value now. It is empty if another env file gives them a different one. */
  readonly uses: readonly Lookup[];
}

/** Compares the variables of a source before and after a load. */
export function findDeletedVariables(
  before: Pick<StackSource, 'variables' | 'files'>,
  after: Pick<StackSource, 'variables'> & { readonly root: string },
  usage: Usage,
): DeletedVariable[] {
  const old = new Map(before.variables.map((variable) => [variable.name, variable]));
  const lookups = Map.groupBy(usage.lookups, ({ name }) => name);
  const removedEntries = new Set(
    before.files.flatMap(({ path, holds, contentBase64 = '' }) => {
      const entries = holds === 'values' && usage.envFiles.get(posix.resolve(after.root, path));
      if (!entries) return [];
      return entryNamesOf(Buffer.from(contentBase64, 'base64').toString()).filter((name) => !entries.has(name));
    }),
  );
  return after.variables.flatMap((now): DeletedVariable | [] => {
    const { name } = now;
    const was = old.get(name);
    const all = lookups.get(name);
    if (was?.origin !== 'file' || all === undefined) return [];
    const uses = all.filter(({ value, at }) => value === undefined && at !== undefined);
    // The env file of a service may still have the name, but Compose files do not see its entries.
    if (uses.length > 0) return now.origin === 'unset' || was.isKeepable ? { name, uses } : [];
    const isUncovered =
      now.origin === 'file' && now.value !== was.value && (was.isOfEnvFile || removedEntries.has(name));
    return isUncovered ? { name, uses } : [];
  });
}
