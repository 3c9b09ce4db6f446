import type { SourceLocation } from '../../schemas/stacks/stack-document.ts';
import type { Scope } from './load-context.ts';
import { ASSIGNMENT, parseEnv, statementsOf } from './parse-env.ts';
import { type Node, textOf } from './tree.ts';

interface EnvFile {
  readonly path: string;
  /** The place that refers to the file. */
  readonly at?: SourceLocation;
  readonly isOptional?: boolean;
  /** Values are taken literally, without quoting, comments or interpolation. */
  readonly isRaw?: boolean;
}

/** Reads env files. Later entries win. A value can use the scope's variables and, with lower priority, earlier entries. */
export function readEnvFiles(
  files: readonly EnvFile[],
  scope: Scope,
  holds: 'variables' | 'labels' = 'variables',
): Map<string, Node> {
  const entries = new Map<string, Node>();
  const inner = withFallback(scope, entries);
  for (const file of files) {
    if (file.isOptional && !scope.context.isFile(file.path, file.at)) continue;
    const values = new Map<string, string>();
    if (holds === 'variables') scope.context.usage.envFiles.set(file.path, values);
    const lines = scope.context.read(file.path, file.at).split('\n');
    scope.context.spend('values', lines.length, file.at);
    const options = { file: scope.context.nameOf(file.path), isRaw: file.isRaw, values };
    for (const entry of parseEnv(lines, options, inner)) entries.set(entry.at.key, entry);
  }
  return entries;
}

/** Returns a scope in which `entries` provide the variables that are otherwise unset. */
export function withFallback(scope: Scope, entries: ReadonlyMap<string, Node>): Scope {
  const get = (name: string) =>
    scope.variables.get(name) ?? (typeof entries.get(name)?.value === 'string' ? textOf(entries.get(name)) : undefined);
  return { ...scope, variables: { get } };
}

/** Returns the text of an env file without some of its entries. */
export const withoutEntries = (text: string, names: ReadonlySet<string>): string =>
  [...statementsOf(text)].flatMap((each) => (names.has(each.name) ? [] : each.text)).join('\n');

/** Returns the text of an env file in which some entries have only their name. */
export const withoutValues = (text: string, names: ReadonlySet<string>): string =>
  [...statementsOf(text)].map((each) => (names.has(each.name) ? each.name : each.text)).join('\n');

export const entryNamesOf = (text: string): string[] => [...statementsOf(text)].flatMap(({ name }) => name || []);

/** Splits an env file without evaluating it. A value is as it was written, without its quotes. Comments and empty lines have no name. */
export const rawEntriesOf = (text: string): { name: string; value: string; text: string }[] =>
  [...statementsOf(text)].map((statement) => {
    const written = statement.text.trim().replace(ASSIGNMENT, '').trim();
    const [, , quoted] = /^(["'])(.*)\1/s.exec(written) ?? [];
    return { ...statement, value: quoted ?? written.replace(/\s#.*/s, '').trim() };
  });
