import type { Clock } from '../lib/clock.ts';
import type { CreateContainer } from './engine.ts';

/** The main process of a container in the fake engine. */
export interface Script {
  readonly ignoresTerm: boolean;
  cancel(): void;
}

interface ScriptIo {
  readonly print: (text: string, stream: 'stdout' | 'stderr') => void;
  readonly end: (exitCode: number) => void;
  /** Returns the content of the file mounted at this path. All mounts are read-only. */
  readonly mounted: (path: string) => string | undefined;
}

/**
 * Interprets `sh -c '...'` for the few commands that tests need, separated by `;`. The same scripts run in a real shell.
 * Supported: `echo WORDS` (to stderr with a trailing `>&2`), `sleep SECONDS`, `exit CODE`, `cat PATH` and `echo WORDS > PATH` for
 * mounted files, and `trap "" TERM` to ignore SIGTERM. A script exits with 0 when it reaches its end. A container without a
 * command runs forever.
 */
export function runScript(
  { entrypoint = [], command = [] }: CreateContainer,
  clock: Clock,
  { print, end, mounted }: ScriptIo,
): Script {
  const [program = '', flag, script = ''] = entrypoint.includes('-c') ? [...entrypoint, ...command] : command;
  const text = /^(\/bin\/)?sh$/.test(program) && flag === '-c' ? script : command.join(' ');
  const lines = text.split(';').map((line) => line.trim());
  let cancel = () => {};
  const run = (from: number): void => {
    const [verb, ...args] = (lines[from] ?? 'exit 0').split(' ');
    if (verb === 'exit') {
      end(Number(args[0]));
      return;
    }
    const written = args.at(-2) === '>' ? args.at(-1) : undefined;
    if (written !== undefined) print(`sh: can't create ${written}: Read-only file system\n`, 'stdout');
    else if (verb === 'echo') {
      const isError = args.at(-1) === '>&2';
      print(`${(isError ? args.slice(0, -1) : args).join(' ')}\n`, isError ? 'stderr' : 'stdout');
    } else if (verb === 'cat') {
      print(mounted(args[0] ?? '') ?? `cat: can't open '${args[0]}': No such file or directory\n`, 'stdout');
    }
    cancel = clock.after(verb === 'sleep' ? Number(args[0]) * 1_000 : 0, () => run(from + 1));
  };
  if (text !== '') cancel = clock.after(0, () => run(0));
  return { ignoresTerm: text.includes('trap "" TERM'), cancel: () => cancel() };
}
