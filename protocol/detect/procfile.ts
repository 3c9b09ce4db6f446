import { ShoalError } from '../errors.ts';
import { isName } from '../foundation/names.ts';
import { msg } from '../messages/message.ts';

const PROCESSES_MAX = 16;
const LINE_LENGTH_MAX = 4_096;
/** Heroku starts no process but `web` by default, and these are meant to be run by hand. */
const INTERACTIVE = ['console', 'shell'];
const TOKEN = /(?:\d?[<>]&\d|\\.|'[^']*'|"(?:\\.|[^"\\])*"|\$\([^()]*\)|\$\{[^{}]*\}|[^\s;&|()'"`\\])+|&&|\|\||\n|\S/gs;
const SHELL_WORD = /^(exec|exit|eval|source|cd|wait|trap|set|export|if|for|while|until|case|[.:!{])$/;

/** The programs of Heroku's PHP buildpack. The generated image has its own web server. */
export const HEROKU_PHP = /heroku-php-(apache2|nginx)/;

/** Returns the commands of a Procfile by service name, including `release`. @throws ShoalError invalid-request */
export function parseProcfile(text = ''): Map<string, string> {
  const commands = new Map<string, string>();
  for (const [index, line] of text.split('\n').entries()) {
    if (/^\s*(#|\/\/|$)/.test(line)) continue;
    const [, written = '', command = ''] = /^([\w-]+) *:(.+)$/.exec(line.trim()) ?? [];
    const name = written.toLowerCase().replaceAll('_', '-');
    if (!isName(name) || commands.has(name) || commands.size === PROCESSES_MAX || line.length > LINE_LENGTH_MAX)
      throw new ShoalError('invalid-request', msg('detect.invalid-procfile', { line: index + 1, max: PROCESSES_MAX }));
    if (!INTERACTIVE.includes(name)) commands.set(name, command.trim());
  }
  return commands;
}

/** Turns a shell command into arguments. Its last program replaces the shell where possible, and so receives the stop signal. */
export function processArguments(command: string): string[] {
  const words = command.split(/ +/);
  const [program = ''] = words;
  const isPlain = /^[\w ./:=@,+-]+$/.test(command) && !program.includes('=') && !SHELL_WORD.test(program);
  // Only a shell can run a script that has no `#!` line.
  return isPlain && !program.endsWith('.sh')
    ? words
    : ['/bin/sh', command.includes('\n') ? '-ec' : '-c', withExec(command)];
}

function withExec(command: string): string {
  if (command.length > LINE_LENGTH_MAX || command.includes('<<')) return command;
  const tokens = [...command.matchAll(TOKEN)];
  if (tokens.some(([token]) => token.startsWith('#'))) return command;
  const last = tokens.slice(tokens.findLastIndex(([token]) => /^(&&?|;|\n)$/.test(token)) + 1);
  const program = last.find(([token]) => !/^\w+=/.test(token));
  const isSimple = !last.some(([token]) => /^(\|\|?|[()`'"}]|fi|done|esac)$/.test(token));
  if (program === undefined || !isSimple || SHELL_WORD.test(program[0])) return command;
  return `${command.slice(0, program.index)}exec ${command.slice(program.index)}`;
}

/** Finds a fixed port in the last program of a command. */
export function portIn(command: string): number | undefined {
  const last = command.split('&&').at(-1) ?? '';
  if (/\$\{?PORT\b/.test(last)) return undefined;
  const port = Number(/(?:(?:--port|server\.port|\bPORT| -p)[ =]|(?:0\.0\.0\.0|[ =]):)(\d{2,5})\b/.exec(last)?.[1]);
  return port > 0 && port < 65_536 ? port : undefined;
}
