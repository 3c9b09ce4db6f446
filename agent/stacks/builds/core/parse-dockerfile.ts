import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { tryJson } from '../../../foundation/lib/core/try-json.ts';

// Docker never sees the original text, only what `renderDockerfile` writes: one line for each instruction, without comments.
// Syntax that two parsers could read differently is refused, because it could hide an instruction from the checks.

export interface Instruction {
  readonly line: number;
  /** In upper case. */
  readonly keyword: string;
  /** Such as `--from=build`. They contain no quotes, escapes or spaces. */
  readonly flags: readonly string[];
  readonly text: string;
  /** The lines of its heredocs, including their delimiters. */
  readonly heredocs: readonly string[];
}

export interface Dockerfile {
  readonly syntax: string | undefined;
  readonly escape: string;
  readonly instructions: readonly Instruction[];
}

const FLAG = /^--[a-z][a-z-]*(=[\w$%*+,./:=?@^{}~![\]-]*)?$/;
const HEREDOC = /^\d*<<(-?)(["']?)([a-zA-Z_][\w.-]*)\2$/;
const WORD = /(?:[^\s"']|"[^"]*"|'[^']*')+/g;
const SHIFT = /<< ?\d/g;
const WITH_HEREDOCS = ['RUN', 'COPY', 'ADD', 'ONBUILD'];

export const unreadable = ({ line, text }: Pick<Instruction, 'line' | 'text'>) =>
  new ShoalError('invalid-request', msg('builder.unreadable', { line, text: text.slice(0, 200) }));

/** Splits at white space outside quotes. The quotes are kept. */
export const wordsOf = (text: string): string[] => text.match(WORD) ?? [];

/** Returns the arguments of an instruction in exec form, or undefined for the shell form. */
export function execForm(text: string): string[] | undefined {
  const value = text.startsWith('[') ? tryJson(text) : undefined;
  return Array.isArray(value) && value.every((each) => typeof each === 'string') ? value : undefined;
}

/** Parses a Dockerfile. @throws ShoalError invalid-request */
export function parseDockerfile(source: string): Dockerfile {
  const lines = source.replace(/^\uFEFF|\r/g, '').split('\n');
  const directives = directivesOf(lines);
  const escapeCharacter = directives.get('escape') === '`' ? '`' : '\\';
  const instructions: Instruction[] = [];
  let parts: string[] = [];
  let line = 0;
  for (let index = 0; index < lines.length; index += 1) {
    const part = lines[index]?.trimEnd() ?? '';
    if (/^\s*(#|$)/.test(part)) continue;
    if (parts.length === 0) line = index + 1;
    const isContinued = part.endsWith(escapeCharacter);
    parts.push(isContinued ? part.slice(0, -1) : part);
    if (isContinued) continue;
    const instruction = withHeredocs(parseInstruction(parts.join(''), line), lines, index + 1);
    instructions.push(instruction);
    index += instruction.heredocs.length;
    parts = [];
  }
  if (parts.length > 0) throw unreadable({ line, text: parts.join('') });
  // Docker can take a shift for a heredoc, which would then end inside a real one.
  const shift = instructions.find((each) => canHaveHeredocs(each) && each.text.search(SHIFT) >= 0);
  if (shift !== undefined && instructions.some(({ heredocs }) => heredocs.length > 0)) throw unreadable(shift);
  return { syntax: directives.get('syntax'), escape: escapeCharacter, instructions };
}

function directivesOf(lines: readonly string[]): ReadonlyMap<string, string> {
  const directives = new Map<string, string>();
  for (const line of lines) {
    const [, name, value = ''] = /^\s*#\s*(syntax|escape|check)\s*=\s*(\S+)/i.exec(line) ?? [];
    if (name === undefined) break;
    directives.set(name.toLowerCase(), value);
  }
  return directives;
}

/** Parses one logical line. @throws ShoalError invalid-request */
export function parseInstruction(source: string, line: number): Instruction {
  const [, keyword, written = '', text = ''] = /^([a-zA-Z]+)((?:\s+--\S*)*)(?:\s+(.*))?$/s.exec(source.trim()) ?? [];
  const flags = (written.match(/\S+/g) ?? []).map((flag) => flag.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'));
  // Go treats U+0085 as white space, and JavaScript does not.
  if (keyword === undefined || /[\n\u0085]/.test(source) || !flags.every((flag) => FLAG.test(flag)))
    throw unreadable({ line, text: source });
  return { line, keyword: keyword.toUpperCase(), flags, text, heredocs: [] };
}

const canHaveHeredocs = ({ keyword, text }: Instruction) =>
  WITH_HEREDOCS.includes(keyword) && execForm(text) === undefined;

function withHeredocs(instruction: Instruction, lines: readonly string[], start: number): Instruction {
  if (!canHaveHeredocs(instruction) || !instruction.text.replace(/<{3,}/g, ' ').replace(SHIFT, ' ').includes('<<'))
    return instruction;
  const plain = headOf(instruction).replace(/\$\{[a-zA-Z_]\w*\}/g, 'x');
  if (/[^\t -~]|\\|\$\{/.test(plain) || plain.replace(WORD, '').trim() !== '') throw unreadable(instruction);
  // Only some Docker versions allow a space before the delimiter.
  const text = wordsOf(instruction.text)
    .map((word) => (/^\d*<<-?$/.test(word) ? word : `${word} `))
    .join('')
    .trim();
  let end = start;
  for (const word of wordsOf(text).filter((each) => each.includes('<<') && !/^(["']|<<<)/.test(each))) {
    const [, dash, , name] = HEREDOC.exec(word) ?? [];
    while (end < lines.length && (dash === '-' ? lines[end]?.replace(/^\t+/, '') : lines[end]) !== name) end += 1;
    if (end === lines.length) throw unreadable(instruction);
    end += 1;
  }
  return { ...instruction, text, heredocs: lines.slice(start, end) };
}

const headOf = ({ keyword, flags, text }: Instruction) => [keyword, ...flags, text].join(' ');

/** Writes a Dockerfile. Instructions keep their line numbers where possible, because Docker's errors name them. */
export function renderDockerfile(file: Dockerfile): string {
  const lines = [
    ...(file.syntax === undefined ? [] : [`# syntax=${file.syntax}`]),
    ...(file.escape === '`' ? ['# escape=`'] : []),
  ];
  for (const instruction of file.instructions) {
    while (lines.length < instruction.line - 1) lines.push('');
    lines.push(headOf(instruction));
    for (const line of instruction.heredocs) lines.push(line);
  }
  return `${lines.join('\n')}\n`;
}
