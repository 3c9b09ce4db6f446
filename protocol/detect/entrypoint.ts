import { posix } from 'node:path';

const LINE_LENGTH_MAX = 4_096;
const CANDIDATES_MAX = 8;
const INIT = /^(tini(-static)?|dumb-init)$/;
/** As in `exec "$@"` and `exec gosu app "$@"`. In `exec server "$@"`, the arguments are not a command. */
const RUNS_ARGUMENTS = /^[ \t]*(exec +)?((gosu|su-exec) +\S+ +)?"?\$\{?@/m;

/** Returns the words of the last stage's `ENTRYPOINT`. The shell form gets no arguments, so it counts as none. */
function entrypointOf(instructions: readonly string[][]): string[] {
  const stages = new Map<string, string[]>();
  let name = '';
  for (const [keyword = '', ...words] of instructions) {
    if (/^FROM$/i.test(keyword)) {
      const [base = '', , alias = ''] = words.filter((word) => !word.startsWith('--'));
      name = alias.toLowerCase();
      stages.set(name, stages.get(base.toLowerCase()) ?? []);
    } else if (/^ENTRYPOINT$/i.test(keyword)) stages.set(name, words[0] === '[' ? words.slice(1) : []);
  }
  return stages.get(name) ?? [];
}

/**
 * Checks whether the `ENTRYPOINT` of a Dockerfile runs its arguments as a command: it is an init, or a script of the source that does.
 * Any other may be the server itself, which must not start in place of a worker.
 *
 * @param read returns a file of the build's context
 */
export async function runsItsArguments(
  dockerfile: string,
  read: (path: string) => Promise<string | undefined>,
): Promise<boolean> {
  const instructions = dockerfile
    .replace(/\\\r?\n/g, ' ')
    .split('\n')
    .map((line) => [...(line.slice(0, LINE_LENGTH_MAX).match(/\[|[^\s,"[\]]+/g) ?? [])]);
  const program = entrypointOf(instructions).findLast((word) => !word.startsWith('-'));
  if (program === undefined) return false;
  const name = posix.basename(program);
  if (INIT.test(name)) return true;
  // The script was copied by its name, or with a directory: `/rails/bin/start` may be `bin/start`.
  const copied = instructions.flatMap(([keyword = '', ...words]) =>
    /^(COPY|ADD)$/i.test(keyword) ? words.slice(0, -1).filter((word) => posix.basename(word) === name) : [],
  );
  const endings = program.split('/').map((_, index, parts) => parts.slice(index).join('/'));
  for (const path of [...copied, ...endings].slice(0, CANDIDATES_MAX)) {
    const script = await read(path);
    if (script !== undefined) return RUNS_ARGUMENTS.test(script);
  }
  return false;
}
