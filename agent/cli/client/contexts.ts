import { chmodSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { exitCodes } from '../../../protocol/errors.ts';
import { CliError, usageError } from '../cli-error.ts';
import { systemReason } from '../local-file.ts';
import { parseName } from '../parse/values.ts';

/** The connection settings for one mesh: API addresses of some members, and the token file. */
export interface Context {
  readonly api: readonly string[];
  readonly tokenFile?: string;
  /** The only CA that is trusted for these addresses. Default: the CAs that Node.js trusts. */
  readonly caFile?: string;
}

/** The user's saved contexts and the name of the default one. */
export interface Contexts {
  readonly current?: string;
  readonly contexts: Readonly<Record<string, Context>>;
}

type Env = Readonly<Record<string, string | undefined>>;

/** Returns `$XDG_CONFIG_HOME/shoal`, or `~/.config/shoal`. */
function configDirectory(env: Env): string {
  return join(env.XDG_CONFIG_HOME || join(env.HOME || '/', '.config'), 'shoal');
}

export const contextsPath = (env: Env): string => join(configDirectory(env), 'config.yaml');

/** Reads the saved contexts. Returns none if the file does not exist. */
export async function readContexts(env: Env): Promise<Contexts> {
  const path = contextsPath(env);
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return { contexts: {} };
    throw new CliError(exitCodes.failed, `cannot read ${path}: ${systemReason(error)}`, { cause: error });
  }
  const { parse } = await import('../yaml.ts');
  try {
    return validate(parse(text, { maxAliasCount: 0 }));
  } catch (error) {
    const reason = error instanceof Error ? (error.message.split('\n')[0] ?? '') : 'unreadable';
    throw usageError(`${path}: ${reason}`, 'fix the file, or remove it and run shoal context set');
  }
}

function validate(document: unknown): Contexts {
  if (document === null) return { contexts: {} };
  if (!isMapping(document)) throw new TypeError('expected a mapping with contexts');
  const contexts: Record<string, Context> = {};
  for (const [name, value] of Object.entries(isMapping(document.contexts) ? document.contexts : {})) {
    const api = isMapping(value) && Array.isArray(value.api) ? value.api.map(String) : [];
    if (!isMapping(value) || api.length === 0) throw new TypeError(`context ${name} has no api addresses`);
    contexts[name] = {
      api,
      ...(typeof value.tokenFile === 'string' ? { tokenFile: value.tokenFile } : {}),
      ...(typeof value.caFile === 'string' ? { caFile: value.caFile } : {}),
    };
  }
  const current = document.current;
  return { contexts, ...(typeof current === 'string' ? { current } : {}) };
}

const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export async function writeContexts(env: Env, contexts: Contexts): Promise<void> {
  const { stringify } = await import('../yaml.ts');
  writePrivate(contextsPath(env), stringify(contexts));
}

/** Returns the paths at which the CLI saves a context's token and CA. */
export function savedFiles(env: Env, context: string): { readonly tokenFile: string; readonly caFile: string } {
  const name = parseName(context, 'context');
  return {
    tokenFile: join(configDirectory(env), 'tokens', name),
    caFile: join(configDirectory(env), 'ca', `${name}.crt`),
  };
}

/** Saves a token in a private file and returns the file's path. */
export function saveToken(env: Env, context: string, token: string): string {
  const path = savedFiles(env, context).tokenFile;
  writePrivate(path, `${token}\n`);
  return path;
}

/** Returns the default name of the context for a host name or an address. */
export const contextNameOf = (hostname: string): string =>
  hostname
    .slice(0, 63)
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-|-$/g, '');

interface Login {
  readonly urls: readonly URL[];
  readonly token: string;
  /** The CA to pin, in PEM. */
  readonly ca: string | undefined;
}

/** Saves a login as the current context. */
export async function saveLogin(env: Env, name: string, { urls, token, ca }: Login): Promise<Context> {
  const { caFile } = savedFiles(env, name);
  const { contexts } = await readContexts(env);
  if (ca !== undefined) writePrivate(caFile, ca);
  const context = {
    api: urls.map(addressOf),
    tokenFile: saveToken(env, name, token),
    ...(ca === undefined ? {} : { caFile }),
  };
  await writeContexts(env, { current: name, contexts: { ...contexts, [name]: context } });
  return context;
}

const addressOf = ({ href }: URL): string => href.replace(/\/$/, '');

/** Replaces the addresses of a context, unless it has been removed or leads to another mesh since it had those in `before`. */
export async function saveAddresses(
  env: Env,
  name: string,
  before: readonly string[],
  urls: readonly URL[],
): Promise<void> {
  const known = await readContexts(env);
  const context = known.contexts[name];
  if (!context?.api.some((address) => before.includes(address))) return;
  await writeContexts(env, {
    ...known,
    contexts: { ...known.contexts, [name]: { ...context, api: urls.map(addressOf) } },
  });
}

/** Atomically writes a file that only its owner can read. */
export function writePrivate(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, text, { mode: 0o600 });
  chmodSync(temporary, 0o600);
  renameSync(temporary, path);
}

export const contextNotFound = (name: string) =>
  new CliError(exitCodes.notFound, `context '${name}' not found`, { next: 'shoal context ls' });
