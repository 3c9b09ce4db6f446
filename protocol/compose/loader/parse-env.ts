import { msg } from '../../messages/message.ts';
import type { SourceLocation } from '../../schemas/stacks/stack-document.ts';
import { interpolate, type VariableScope } from './interpolate.ts';
import { LoadError } from './load-error.ts';
import type { Node } from './tree.ts';

interface EnvOptions {
  /** The name of the file in messages. */
  readonly file: string;
  readonly isRaw?: boolean | undefined;
  readonly values: Map<string, string>;
}

export const ASSIGNMENT = /^(?:export[ \t]+)?([\p{L}\p{N}_.[\]-]{1,1024})[ \t]*([=:]|$)/u;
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

/** Splits an env file without evaluating it. Comments and empty lines have no name. */
export function* statementsOf(text: string): Generator<{ name: string; text: string }> {
  const lines = text.split('\n');
  for (let index = 0; index < lines.length; index++) {
    const start = index;
    const statement = lines[index]?.trim() ?? '';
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
export function* parseEnv(
  lines: readonly string[],
  { file, isRaw, values }: EnvOptions,
  scope: VariableScope,
): Generator<Node> {
  const remaining = lines.entries();
  for (const [index, line] of remaining) {
    const statement = line.trimStart();
    if (statement === '' || statement.startsWith('#')) continue;
    const [head, key = '', separator] = ASSIGNMENT.exec(statement) ?? [];
    const at = { file, line: index + 1, key };
    if (head === undefined) throw new LoadError(at, msg('loader.invalid-env-line'));
    const rest = statement.slice(head.length);
    if (separator) values.set(key, isRaw ? rest : parseValue(rest.trimStart(), remaining, at, scope));
    const value = separator ? values.get(key) : valueOfName(at, values, scope);
    if (value !== undefined) yield { at, value };
  }
}

/** Returns the value of an entry that has only a name. A kept value counts as stated in the file. */
function valueOfName(at: SourceLocation, values: EnvOptions['values'], { context, variables }: VariableScope) {
  const { key } = at;
  const kept = context.keptEntries?.get(key);
  if (kept === undefined || variables.get(key) !== undefined) return context.lookUp(variables, key, at);
  values.set(key, kept);
  return kept;
}

/** Parses the text after `=`. A quoted value may continue on the `remaining` lines. */
function parseValue(
  text: string,
  remaining: Iterator<[number, string], undefined>,
  at: SourceLocation,
  scope: VariableScope,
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
