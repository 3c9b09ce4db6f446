import { existsSync, readFileSync, rmSync } from 'node:fs';
import { Option } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { isLoopbackHost } from '../../../../protocol/foundation/localhost.ts';
import type { UserSession } from '../../../../protocol/schemas/foundation/user.ts';
import { ask, canAsk } from '../../ask.ts';
import { CliError, hasCode, usageError, withNext } from '../../cli-error.ts';
import {
  contextNameOf,
  contextNotFound,
  readContexts,
  savedFiles,
  saveLogin,
  writeContexts,
} from '../../client/contexts.ts';
import { fingerprintOf, isSameCa, readServerCa } from '../../client/read-server-ca.ts';
import { parseApiUrls, readToken, resolveTarget, type Target } from '../../client/target.ts';
import { type CommandModule, positionals } from '../../command-module.ts';
import { readInput } from '../../io.ts';
import type { Session } from '../../session.ts';
import { printable } from '../../view/format.ts';
import { askToken } from './context.ts';
import { askCode, codeOption } from './user-totp.ts';

interface LoginFlags {
  readonly caFingerprint?: string;
  readonly user?: string;
  readonly passwordStdin?: boolean;
  readonly code?: string;
  readonly tokenStdin?: boolean;
}

const PASSWORD_MAX_BYTES = 4_096;
const COMPARE = 'compare it with the output of "shoal cert ca --fingerprint" on a member';

export const loginCommands: CommandModule = {
  add(program, handle) {
    const command = program
      .command('login')
      .description('Sign in to a mesh, pin its CA, and save a context (named by --context, or after the host)')
      .argument('<url>', 'HOST or https://HOST:7443; separate several members with commas')
      .option('--ca-fingerprint <sha256>', 'Trust the CA with this fingerprint, without a prompt')
      .option('-u, --user <name>', 'User name')
      .option('--password-stdin', 'Read the password from stdin')
      .addOption(codeOption())
      .addOption(
        new Option(
          '--token-stdin',
          'Read an API token from stdin instead, for single sign-on users and robots',
        ).conflicts(['user', 'passwordStdin', 'code']),
      );
    handle(command, login);
    handle(
      program.command('logout').description('End the session, and remove the context with its saved token'),
      logout,
    );
  },
};

async function login(session: Session, flags: LoginFlags, args: readonly string[]): Promise<void> {
  const { env } = session.io;
  const urls = parseApiUrls(positionals(args)[0].split(',').map(withDefaults));
  const [url] = urls;
  if (url === undefined || !urls.every(isSecure))
    throw usageError('plain HTTP is allowed only for localhost', 'shoal login https://HOST:7443');
  const name = session.options.context ?? contextNameOf(url.hostname);
  const { caFile } = savedFiles(env, name);
  const { contexts } = await readContexts(env);
  const ca = url.protocol === 'https:' ? await chooseCa(session, url, flags, contexts[name]?.caFile) : undefined;
  const anonymous: Target = { urls, ca, token: undefined, source: 'shoal login' };
  const { token, user, isSetupRequired } = await obtainToken(session, flags, anonymous);
  const id = user ?? (await session.connect({ ...anonymous, token }).call('getMe')).id;

  const context = await saveLogin(env, name, { urls, token, ca });
  const result = { context: name, user: id, isSetupRequired, ...context, caFingerprint: ca && fingerprintOf(ca) };
  session.done(printable(`signed in as ${id}; the current context is ${name}`), result);
  if (isSetupRequired) session.info('this mesh requires a second factor; set it up first: shoal user totp add');
  if (ca !== undefined) session.info(`to let Docker trust the registry: ${dockerTrustCommand(url, caFile)}`);
  if (env.SHOAL_API || env.SHOAL_TOKEN_FILE)
    session.info(`warning: SHOAL_API and SHOAL_TOKEN_FILE take precedence; unset them, or pass --context ${name}`);
}

const withDefaults = (text: string): string =>
  text.includes('://') ? text : `https://${text}${/:\d+$/.test(text) ? '' : ':7443'}`;

const isSecure = ({ protocol, hostname }: URL): boolean => protocol === 'https:' || isLoopbackHost(hostname);

function dockerTrustCommand({ hostname }: URL, caFile: string): string {
  const folder = `certs.d/${hostname}:5443`;
  return process.platform === 'linux'
    ? `sudo install -D -m 644 ${caFile} /etc/docker/${folder}/ca.crt`
    : `mkdir -p ~/.docker/${folder} && cp ${caFile} ~/.docker/${folder}/ca.crt`;
}

/** Returns the CA to pin, or undefined for a publicly trusted certificate, whose issuer may change at any renewal. */
async function chooseCa(
  session: Session,
  url: URL,
  flags: LoginFlags,
  pinnedFile: string | undefined,
): Promise<string | undefined> {
  const { pem, isTrusted } = await readServerCa(url, session.signal);
  const fingerprint = fingerprintOf(pem);
  const found = `the CA of ${url.host} has the fingerprint ${fingerprint}`;
  if (flags.caFingerprint !== undefined) {
    if (fingerprint === `sha256:${flags.caFingerprint.toLowerCase().replace(/^sha256|[:\s]/g, '')}`) return pem;
    throw new CliError(exitCodes.denied, `${found}, which does not match --ca-fingerprint`, { next: COMPARE });
  }
  if (pinnedFile !== undefined && existsSync(pinnedFile)) {
    if (isSameCa(pem, readFileSync(pinnedFile, 'utf8'))) return pem;
    const next = isTrusted
      ? 'to trust public CAs instead, run shoal logout first'
      : `${COMPARE}, then pass it with --ca-fingerprint`;
    throw new CliError(exitCodes.denied, `${found}, which is not the pinned one`, { next });
  }
  if (isTrusted) return undefined;
  if (!canAsk(session)) throw usageError(found, `${COMPARE}, then pass it with --ca-fingerprint`);
  if (/^y(es)?$/i.test((await ask(session, `${found}\n${COMPARE}\nTrust this CA? [y/N] `)).trim())) return pem;
  throw usageError('the CA was not trusted; nothing was saved');
}

async function obtainToken(
  session: Session,
  flags: LoginFlags,
  target: Target,
): Promise<Partial<UserSession> & { token: string }> {
  const { tokenFile } = session.options;
  if (tokenFile !== undefined) return { token: readToken(tokenFile) ?? '' };
  if (flags.tokenStdin === true) return { token: await askToken(session, flags) };
  if (!canAsk(session) && (flags.user === undefined || flags.passwordStdin !== true))
    throw usageError('--user with --password-stdin, or --token-stdin, is required');
  const user = flags.user ?? (await ask(session, 'User (leave empty to paste a token): ')).trim();
  if (user === '') return { token: await askToken(session, flags) };
  const password =
    flags.passwordStdin === true
      ? (await readInput(session.io.in, PASSWORD_MAX_BYTES)).replace(/\r?\n$/, '')
      : await ask(session, 'Password: ', { isHidden: true });
  const signIn = (code?: string) => session.connect(target).call('createSession', { body: { user, password, code } });
  try {
    return await signIn(flags.code);
  } catch (error) {
    if (flags.code !== undefined || !hasCode(error, 'code-required')) throw error;
    if (!canAsk(session) || flags.passwordStdin) throw withNext(error, 'code-required', 'shoal login URL --code CODE');
    return signIn(await askCode(session));
  }
}

async function logout(session: Session): Promise<void> {
  const { env } = session.io;
  const { contexts, current } = await readContexts(env);
  const name = session.options.context ?? (env.SHOAL_CONTEXT || current);
  if (name === undefined) throw usageError('there is no current context', 'shoal context ls');
  const { [name]: context, ...others } = contexts;
  if (context === undefined) throw contextNotFound(name);
  try {
    await session.connect(await resolveTarget({ context: name }, env)).call('deleteSession');
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    if (!hasCode(error, 'unauthenticated'))
      session.io.err.write(`warning: the session stays valid until it expires: ${printable(error.message)}\n`);
  }
  await writeContexts(env, { ...(current === undefined || current === name ? {} : { current }), contexts: others });
  for (const path of Object.values(savedFiles(env, name))) rmSync(path, { force: true });
  session.done(`signed out; context ${name} removed`, { context: name });
}
