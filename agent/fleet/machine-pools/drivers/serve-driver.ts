// The drivers run from their sources, also in a release, so this folder may import only Node.js.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';

export interface Request<Required extends string> {
  readonly settings: Readonly<Record<Required, string> & Record<string, string | undefined>>;
  readonly tags: Readonly<Record<string, string>>;
  /** For `create`. */
  readonly name: string;
  readonly userData: string;
  /** For `delete`. */
  readonly id: string;
}

interface Driver<Required extends string> {
  readonly required: readonly Required[];
  readonly optional: readonly string[];
  list(request: Request<Required>): { id: string; name: string }[];
  create(request: Request<Required>): string;
  delete(request: Request<Required>): void;
}

/** Runs a provider's program and returns its output. Its errors go to this driver's standard error. */
export function run(program: string, args: readonly string[]): string {
  const result = spawnSync(program, args, {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
    maxBuffer: 2 ** 26,
  });
  if (result.error !== undefined) {
    if ('code' in result.error && result.error.code === 'ENOENT') process.exitCode = 127;
    throw new Error(`cannot run ${program}: install it on every member (${result.error.message})`);
  }
  if (result.status !== 0) throw new Error(`(${program} exited with ${result.signal ?? result.status})`);
  return result.stdout;
}

/** Writes a file that only this user can read, so that its content is in no argument. The agent removes the directory. */
export function privateFile(content: string): string {
  writeFileSync('request', content, { mode: 0o600 });
  return 'request';
}

/** Splits a setting at commas. */
export const listOf = (text = ''): string[] => text.split(',').flatMap((each) => each.trim() || []);

/** Returns one flag for each value of a setting. */
export const flags = (flag: string, text: string | undefined): string[] =>
  listOf(text).map((each) => `--${flag}=${each}`);

export const pairsOf = (tags: Readonly<Record<string, string>>): string =>
  Object.entries(tags)
    .map((pair) => pair.join('='))
    .join(',');

/** Serves the one request of this process. */
export function serveDriver<Required extends string>(driver: Driver<Required>): void {
  try {
    const request: Request<Required> = JSON.parse(readFileSync(0, 'utf8'));
    const known = [...driver.required, ...driver.optional];
    const unknown = Object.keys(request.settings).filter((name) => !known.includes(name));
    const missing = driver.required.filter((name) => !request.settings[name]);
    if (unknown.length > 0) throw new Error(`unknown setting ${unknown.join(', ')}: use ${known.join(', ')}`);
    if (missing.length > 0) throw new Error(`missing setting ${missing.join(', ')}`);
    const actions: Record<string, () => object> = {
      list: () => ({ machines: driver.list(request) }),
      create: () => ({ id: driver.create(request) }),
      delete: () => driver.delete(request) ?? {},
    };
    process.stdout.write(JSON.stringify(actions[process.argv[2] ?? '']?.()));
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : error}\n`);
    process.exitCode ??= 1;
  }
}
