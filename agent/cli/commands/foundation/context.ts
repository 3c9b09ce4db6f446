import { resolve } from 'node:path';
import type { Command } from 'commander';
import { isLoopbackHost } from '../../../../protocol/foundation/localhost.ts';
import { ask, canAsk } from '../../ask.ts';
import { usageError } from '../../cli-error.ts';
import { contextNotFound, contextsPath, readContexts, saveToken, writeContexts } from '../../client/contexts.ts';
import { parseApiUrls } from '../../client/target.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { readInput } from '../../io.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';

interface AddFlags {
  readonly tokenStdin?: boolean;
  readonly use?: boolean;
}

const TOKEN_MAX_BYTES = 8_192;

export const contextCommands: CommandModule = {
  add: addContext,
  listings: [{ command: 'context ls', completes: ['context'] }],
};

function addContext(program: Command, handle: Handle): void {
  const context = program.command('context').description('Manage contexts (saved connections to meshes)');
  handle(context.command('whoami').description('Show your name, role, teams and second factor'), whoAmI);
  handle(context.command('ls').description('List contexts'), listContexts);
  const add = context
    .command('set')
    .description('Save a connection; requires --api, and a token from --token-file, stdin or a prompt')
    .argument('<context>')
    .option('--token-stdin', 'Read the token from stdin and save it in a private file')
    .option('--no-use', 'Do not switch to the new context');
  handle(add, saveContext);
  handle(context.command('use').description('Set the current context').argument('<context>'), useContext);
  handle(
    context.command('rm').description('Remove a context; its token file is kept').argument('<context>'),
    removeContext,
  );
}

async function listContexts(session: Session): Promise<void> {
  const { contexts, current } = await readContexts(session.io.env);
  session.table(
    [
      { title: 'CONTEXT', cell: (row) => row.name + (row.current ? ' *' : '') },
      { title: 'API', cell: (row) => row.api.join(',') },
      { title: 'TOKEN FILE', cell: (row) => row.tokenFile },
    ],
    Object.entries(contexts).map(([name, context]) => ({ name, current: name === current, ...context })),
    (row) => row.name,
    'no contexts, so the local agent is used; to add one: shoal context set NAME --api URL --token-file FILE',
  );
}

async function saveContext(session: Session, flags: AddFlags, args: readonly string[]): Promise<void> {
  const name = parseName(positionals(args)[0], 'context');
  const { api, tokenFile } = session.options;
  const { env } = session.io;
  if (api === undefined) throw usageError('--api is required, for example --api https://HOST:7443,https://HOST2:7443');
  const urls = parseApiUrls(api.split(','));
  const token = tokenFile === undefined ? await askToken(session, flags) : undefined;
  const file = token === undefined ? tokenFile && resolve(tokenFile) : saveToken(env, name, token);
  const known = await readContexts(env);
  const context = {
    api: urls.map((url) => url.href.replace(/\/$/, '')),
    ...(file === undefined ? {} : { tokenFile: file }),
  };
  const current = flags.use === false ? known.current : name;
  await writeContexts(env, {
    ...(current === undefined ? {} : { current }),
    contexts: { ...known.contexts, [name]: context },
  });
  session.done(`context ${name} written to ${contextsPath(env)}`);
  const insecure = urls.find((url) => url.protocol === 'http:' && !isLoopbackHost(url.hostname));
  if (insecure !== undefined)
    session.info(`warning: the token is sent unencrypted to ${insecure.host}; use shoal login https://HOST:7443`);
  session.suggest('shoal status');
}

/** Reads the token from stdin or a hidden prompt. It is never an argument, because other users can see those. */
export async function askToken(session: Session, flags: AddFlags): Promise<string> {
  const { io } = session;
  if (flags.tokenStdin === true) return parseToken(await readInput(io.in, TOKEN_MAX_BYTES));
  if (!canAsk(session)) throw usageError('--token-file or --token-stdin is required');
  return parseToken(await ask(session, 'Token: ', { isHidden: true }));
}

function parseToken(text: string): string {
  const token = text.trim();
  if (!/^[\x21-\x7e]{1,4096}$/.test(token)) throw usageError('the input is not a valid token');
  return token;
}

async function useContext(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  const known = await readContexts(session.io.env);
  if (known.contexts[name] === undefined) throw contextNotFound(name);
  await writeContexts(session.io.env, { ...known, current: name });
  session.done(`switched to context ${name}`);
}

async function removeContext(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  const { contexts, current } = await readContexts(session.io.env);
  if (contexts[name] === undefined) throw contextNotFound(name);
  const { [name]: _gone, ...rest } = contexts;
  await writeContexts(session.io.env, {
    ...(current === undefined || current === name ? {} : { current }),
    contexts: rest,
  });
  session.done(`context ${name} removed`);
}

async function whoAmI(session: Session): Promise<void> {
  const api = await session.api();
  const me = await api.call('getMe');
  if (session.options.json === true) return session.json(me);
  const { id, role, teams = [], secondFactor: factor } = me;
  session.lines([`${id} (${role})`, ...teams.map(({ team, role }) => `team ${team}: ${role}`)]);
  if (factor !== undefined)
    session.print(
      `second factor: ${factor.isEnabled ? `on; recovery codes left: ${factor.recoveryCodesLeft}` : 'off'}`,
    );
}
