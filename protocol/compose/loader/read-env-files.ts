import { msg } from '../../messages/message.ts';
import type { SourceLocation } from '../../schemas/stack-document.ts';
import { interpolate } from './interpolate.ts';
import { LoadError, type Scope } from './load-context.ts';
import { type Node, textOf } from './tree.ts';

interface EnvFile {
  readonly path: string;
  /** The place that refers to the file. */
  readonly at?: SourceLocation;
  readonly isOptional?: boolean;
  /** Values are taken literally, without quoting, comments or interpolation. */
  readonly isRaw?: boolean;
}

const ASSIGNMENT = /^(?:export[ \t]+)?([\p{L}\p{N}_.[\]-]{1,1024})[ \t]*([=:]|$)/u;
const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  $: '$$',
};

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
    for (const entry of parse(file, inner, values)) entries.set(entry.at.key, entry);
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

export const entryNamesOf = (text: string): string[] => [...statementsOf(text)].flatMap(({ name }) => name || []);

/** Splits an env file without evaluating it. A value is as it was written, without its quotes. Comments and empty lines have no name. */
export const rawEntriesOf = (text: string): { name: string; value: string; text: string }[] =>
  [...statementsOf(text)].map((statement) => {
    const written = statement.text.trim().replace(ASSIGNMENT, '').trim();
    const [, , quoted] = /^(["'])(.*)\1/s.exec(written) ?? [];
    return { ...statement, value: quoted ?? written.replace(/\s#.*/s, '').trim() };
  });

/** Splits an env file without evaluating it. Comments and empty lines have no name. */
function* statementsOf(text: string): Generator<{ name: string; text: string }> {
  const lines = text.split('\n');
  for (let index = 0; index < lines.length; index++) {
    const [start, statement] = [index, lines[index]?.trim() ?? ''];
    const [head = statement, key = ''] = ASSIGNMENT.exec(statement) ?? [];
    const value = statement.slice(head.length).trimStart();
    const quote = /^["']/.exec(value)?.[0];
    let line: string | undefined = value.slice(1);
    while (quote && line !== undefined && endOfQuote(line, quote) >= line.length) line = lines[++index];
    yield { name: key, text: lines.slice(start, index + 1).join('\n') };
  }
}

function endOfQuote(line: string, quote: string): number {
  let end = 0;
  while (end < line.length && line[end] !== quote) end += line[end] === '\\' ? 2 : 1;
  return end;
}

/** Yields the entries of a file, and adds those that state a value to `values`. */
function* parse({ path, at: from, isRaw }: EnvFile, scope: Scope, values: Map<string, string>): Generator<Node> {
  const file = scope.context.nameOf(path);
  const lines = scope.context.read(path, from).split('\n');
  scope.context.spend('values', lines.length, from);
  const remaining = lines.entries();
  for (const [index, line] of remaining) {
    const statement = line.trimStart();
    if (statement === '' || statement.startsWith('#')) continue;
    const [head, key = '', separator] = ASSIGNMENT.exec(statement) ?? [];
    const at = { file, line: index + 1, key };
    if (head === undefined) throw new LoadError(at, msg('loader.invalid-env-line'));
    const rest = statement.slice(head.length);
    if (separator) values.set(key, isRaw ? rest : parseValue(rest.trimStart(), remaining, at, scope));
    const value = separator ? values.get(key) : scope.context.lookUp(scope.variables, key, at);
    if (value !== undefined) yield { at, value };
  }
}

/** Parses the text after `=`. A quoted value may continue on the `remaining` lines. */
function parseValue(
  text: string,
  remaining: Iterator<[number, string], undefined>,
  at: SourceLocation,
  scope: Scope,
): string {
  const quote = text[0];
  if (quote !== '"' && quote !== "'") return interpolate(text.split(' #', 1).join('').trimEnd(), at, scope);
  let body = '';
  for (let line: string | undefined = text.slice(1); line !== undefined; line = remaining.next().value?.[1]) {
    const end = endOfQuote(line, quote);
    body += `${line}\n`.slice(0, end < line.length ? end : undefined);
    if (end >= line.length) continue;
    if (!/^\s*(#|$)/.test(line.slice(end + 1))) throw new LoadError(at, msg('loader.invalid-env-line'));
    if (quote === "'") return body.replaceAll("\\'", "'");
    return interpolate(
      body.replace(/\\([abfnrtv$"\\])/g, (_, char: string) => ESCAPES[char] ?? char),
      at,
      scope,
    );
  }
  throw new LoadError(at, msg('loader.unclosed-quote'));
}
