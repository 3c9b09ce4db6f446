import { readFileSync } from 'node:fs';
import { exitCodes } from '../../../protocol/errors.ts';
import { CliError, usageError } from '../cli-error.ts';
import { systemReason } from '../local-file.ts';
import { type Context, type Contexts, contextNotFound, readContexts, saveAddresses } from './contexts.ts';
import { hasLocalMesh, type LocalAgent, localAgent } from './local-agent.ts';

/** The API addresses to try, in order, and the token to send. */
export interface Target {
  readonly urls: readonly URL[];
  readonly token: string | undefined;
  /** The pinned CA, in PEM. */
  readonly ca?: string | undefined;
  /** Where the addresses came from, for `shoal doctor` and error messages. */
  readonly source: string;
  /** Stores new addresses. Present if they came from a context with a pinned CA. */
  readonly saveUrls?: (urls: readonly URL[]) => Promise<void>;
}

export interface TargetFlags {
  readonly api?: string;
  readonly context?: string;
  readonly tokenFile?: string;
}

export const ADDRESSES_MAX = 32;

type Env = Readonly<Record<string, string | undefined>>;

/** Chooses the mesh to talk to. The precedence is: flags, environment, current context, the local agent. */
export async function resolveTarget(flags: TargetFlags, env: Env): Promise<Target> {
  const named = flags.context ?? (flags.api === undefined ? env.SHOAL_CONTEXT : undefined);
  const addresses = flags.api ?? (flags.context === undefined ? env.SHOAL_API || undefined : undefined);
  const tokenFile = flags.tokenFile ?? (flags.context === undefined ? env.SHOAL_TOKEN_FILE || undefined : undefined);
  const chosen =
    addresses !== undefined && tokenFile !== undefined ? undefined : chooseContext(await readContexts(env), named);
  const local = localAgent(env);
  const urls = parseApiUrls(addresses?.split(',') ?? chosen?.context.api ?? [local.url]);
  const givenFile = tokenFile ?? chosen?.context.tokenFile;
  const canFollow = addresses === undefined && chosen?.context.caFile !== undefined;
  return {
    urls,
    token: givenFile === undefined ? readRootToken(local, urls) : readToken(givenFile),
    ca: readCa(chosen?.context.caFile),
    source: describeSource(addresses, chosen?.name),
    ...(canFollow && { saveUrls: (found) => saveAddresses(env, chosen.name, chosen.context.api, found) }),
  };
}

/** Checks whether any flag, variable, saved context or local agent leads to a mesh. @throws CliError like `resolveTarget` */
export async function knowsMesh(flags: TargetFlags, env: Env): Promise<boolean> {
  if (flags.api || flags.tokenFile || env.SHOAL_API || env.SHOAL_TOKEN_FILE || env.SHOAL_CONTEXT) return true;
  if (Object.keys((await readContexts(env)).contexts).length > 0 || hasLocalMesh(env)) return true;
  return readToken(localAgent(env).tokenFile, { isDefault: true }) !== undefined;
}

function describeSource(addresses: string | undefined, context: string | undefined): string {
  if (addresses !== undefined) return 'SHOAL_API or --api';
  return context === undefined ? 'this host' : `context ${context}`;
}

function chooseContext(known: Contexts, named: string | undefined): { name: string; context: Context } | undefined {
  const name = named ?? known.current;
  if (name === undefined) return undefined;
  const context = known.contexts[name];
  if (context !== undefined) return { name, context };
  throw contextNotFound(name);
}

/** Parses API addresses. An address may have a path, for an agent behind a proxy. */
export function parseApiUrls(texts: readonly string[]): URL[] {
  if (texts.length > ADDRESSES_MAX) throw usageError(`too many API addresses: the limit is ${ADDRESSES_MAX}`);
  return texts.map((text) => {
    const url = URL.parse(/^[a-z]+:\/\//i.test(text.trim()) ? text.trim() : `http://${text.trim()}`);
    if (url === null || (url.protocol !== 'http:' && url.protocol !== 'https:') || url.hostname === '') {
      throw usageError(`invalid API address '${text}': expected a URL such as http://127.0.0.1:7420`);
    }
    if (url.username !== '' || url.password !== '')
      throw usageError('an API address must not contain credentials; use --token-file');
    return url;
  });
}

function readCa(path: string | undefined): string | undefined {
  if (path === undefined) return undefined;
  try {
    const pem = readFileSync(path, 'utf8');
    // Node.js would fall back to its public CAs.
    if (pem === '') throw new Error('the file is empty');
    return pem;
  } catch (cause) {
    throw usageError(`cannot read the CA file ${path}: ${systemReason(cause)}`, 'shoal login URL');
  }
}

/** Reads root's token, which goes only to the local agent or over TLS unless the user names its file. */
function readRootToken(local: LocalAgent, urls: readonly URL[]): string | undefined {
  const token = readToken(local.tokenFile, { isDefault: true });
  const exposed = urls.find((url) => url.protocol === 'http:' && !local.isOwn(url));
  if (token === undefined || exposed === undefined) return token;
  throw usageError(
    `root's token is not sent to ${exposed.origin}, because another account could be listening there`,
    'use an https address, or name a token: --token-file FILE',
  );
}

/** Reads the token. A file that the user named must exist, but the default file may be missing. */
export function readToken(path: string, { isDefault = false } = {}): string | undefined {
  try {
    const token = readFileSync(path, 'utf8').trim();
    if (/^[\x21-\x7e]{1,4096}$/.test(token)) return token;
  } catch (cause) {
    const code = cause instanceof Error && 'code' in cause ? cause.code : undefined;
    if (isDefault && code === 'ENOENT') return undefined;
    if (!isDefault || code !== 'EACCES') {
      throw new CliError(exitCodes.usage, `cannot read the token file ${path}: ${systemReason(cause)}`, { cause });
    }
    const next = 'run the command with sudo, or use your own token: --token-file FILE';
    throw new CliError(exitCodes.denied, `only root can read ${path}`, { next, cause });
  }
  throw usageError(
    `${path} does not contain a valid token`,
    'pass an API token with --token-file FILE   (an admin can create one: shoal token create NAME --mesh-role guest -o FILE)',
  );
}
