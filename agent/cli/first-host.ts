import { randomBytes } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { isIPv6 } from 'node:net';
import { hostname } from 'node:os';
import { type ContextEntries, packContext } from '../../protocol/build-context/pack-context.ts';
import { exitCodes } from '../../protocol/errors.ts';
import { CliError, usageError } from './cli-error.ts';
import type { Api } from './client/api.ts';
import { contextNameOf, saveLogin } from './client/contexts.ts';
import { fingerprintOf } from './client/read-server-ca.ts';
import type { TokenFlags } from './flags/join-token.ts';
import { FIRST_COMMAND } from './help.ts';
import { checkoutFiles, releaseFiles } from './installer-files.ts';
import { parseName, parsePair } from './parse/values.ts';
import { FIRST_HOST_SH } from './programs/generated.ts';
import type { Session } from './session.ts';
import { runProgram } from './stack/run-program.ts';
import { printable } from './view/format.ts';

// Creates a mesh on another machine, and signs the CLI in to it.
//
// - One SSH connection does everything, so a password is typed once. Its command is a constant: the script, the user's values and
//   the files all travel on standard input, and the token comes back on standard output.
// - The CA comes over that connection too, so SSH's check of the host key replaces the fingerprint of `shoal login`.
// - A machine that has a mesh keeps it and its version. The CLI only signs in.

interface FirstHostFlags extends TokenFlags {
  readonly advertise?: string;
  readonly release?: string;
}

interface Machine {
  readonly name: string;
  /** Absent if only a jump host can resolve the name. */
  readonly ip: string | undefined;
}

interface Login {
  readonly isNewMesh: boolean;
  readonly port: string;
  readonly ca: string;
  readonly token: string;
}

/** `read` takes one line and no more, so the script gets the rest of the input. */
const REMOTE_COMMAND = `sh -c 'read -r line && script=$(echo "$line" | base64 -d) && eval "$script"'`;

/** Runs `shoal host add USER@MACHINE` for a CLI that is signed in to no mesh. */
export async function setUpFirstHost(session: Session, flags: FirstHostFlags, destination: string): Promise<void> {
  checkFlags(flags);
  const files = await (flags.release === undefined ? checkoutFiles() : releaseFiles(flags.release));
  const machine = await findMachine(session, destination);
  const context = parseName(session.options.context ?? contextNameOf(machine.name), 'context');
  const tokenName = `cli-${randomBytes(4).toString('hex')}`;

  session.info(printable(`This CLI is signed in to no mesh. Setting up ${destination} with ${files.description}`));
  const output = await runProgram(session, 'ssh', ['-T', '-C', '--', destination, REMOTE_COMMAND], {
    input: inputOf(settingsOf(flags, machine, tokenName), files.entries),
    isVerbose: true,
    isOutputData: true,
    failure: `cannot set up ${destination}`,
    next: 'fix the error above, then run the same command again',
  });
  const { isNewMesh, port, ca, token } = parseLogin(output, destination);
  if (!isNewMesh) session.info(printable(`${destination} already has a mesh, and keeps its version and its settings`));

  // The host's certificate names its addresses, but not their DNS names.
  const url = new URL(`https://${asUrlHost(machine.ip ?? machine.name)}:${port}`);
  const login = { urls: [url], token, ca };
  // The login is saved even if a firewall is in the way, so that no admin token is left without an owner.
  const saved = await saveLogin(session.io.env, context, login);
  const api = session.connect({ ...login, source: `context ${context}` });
  const firstAdminUrl = await inviteFirstAdmin(api, url).catch((cause: unknown) => {
    if (!(cause instanceof CliError && cause.exitCode === exitCodes.unreachable)) throw cause;
    throw new CliError(
      exitCodes.unreachable,
      'the mesh is running and the login is saved, but its API cannot be reached',
      {
        lines: cause.lines,
        next: `open TCP port ${port} to this machine, or use another address: shoal login ADDRESS --context ${context} --token-file ${saved.tokenFile}`,
        cause,
      },
    );
  });

  const result = { context, isNewMesh, tokenName, ...saved, caFingerprint: fingerprintOf(ca), firstAdminUrl };
  session.done(`\nsigned in with the new admin token ${tokenName}; the current context is ${context}`, result);
  session.info(`  console      ${url.href}`);
  session.info(`  CA           ${result.caFingerprint}   (compare it in your browser)`);
  if (firstAdminUrl !== undefined)
    session.info(printable(`  first admin  ${firstAdminUrl}   (works once, until the mesh has an admin)`));
  session.suggest(isNewMesh ? FIRST_COMMAND : 'shoal status');
}

function checkFlags(flags: FirstHostFlags): void {
  const joinFlag = (['worker', 'cluster'] as const).find((name) => flags[name] !== undefined);
  if (joinFlag !== undefined)
    throw usageError(
      `--${joinFlag} needs a mesh, and this CLI is signed in to none`,
      `sign in with shoal login HOST, or leave out --${joinFlag} to create a mesh on the machine`,
    );
  // Each setting is one line of the input, and commas separate the labels.
  for (const name of ['advertise', 'zone', 'label'] as const) {
    if ([flags[name] ?? []].flat().some((text) => /[\s,\p{Cc}]/u.test(text)))
      throw usageError(`--${name} of the first host cannot contain a space or a comma`);
  }
}

/** Returns the variables of the script as `NAME=VALUE`. */
function settingsOf(flags: FirstHostFlags, { ip }: Machine, tokenName: string): string[] {
  const values = {
    SHOAL_NAME: flags.name,
    SHOAL_ADVERTISE: flags.advertise,
    SHOAL_ZONE: flags.zone,
    SHOAL_LABELS: flags.label?.map((pair) => parsePair(pair, 'label').join('=')).join(','),
    REACHED_AT: ip,
    TOKEN_NAME: tokenName,
    TOKEN_DESCRIPTION: (flags.description ?? `The CLI on ${hostname()}`).replace(/\p{Cc}/gu, ' '),
  };
  return Object.entries(values).flatMap(([name, value]) => (value ? `${name}=${value}` : []));
}

/** Asks ssh where a destination leads, because it may be an alias in the user's configuration. */
async function findMachine(session: Session, destination: string): Promise<Machine> {
  const failure = `'${destination}' is not an SSH destination`;
  const next = 'shoal host add USER@MACHINE';
  const config = await runProgram(session, 'ssh', ['-G', '--', destination], { isOutputData: true, failure, next });
  const name = /^hostname (\S+)/m.exec(config)?.[1] ?? '';
  if (!URL.canParse(`https://${asUrlHost(name)}`)) throw usageError(failure, next);
  const found = await lookup(name, { order: 'ipv4first' }).catch(() => undefined);
  return { name, ip: found?.address };
}

const asUrlHost = (address: string): string => (isIPv6(address) ? `[${address}]` : address);

async function* inputOf(settings: readonly string[], entries: ContextEntries): AsyncGenerator<string | Uint8Array> {
  yield [Buffer.from(FIRST_HOST_SH).toString('base64'), ...settings, '', ''].join('\n');
  yield* packContext(entries);
}

/** Reads the script's output. The user's shell profile may have printed other lines. */
function parseLogin(output: string, destination: string): Login {
  const read = (key: string, form: string) => {
    const value = new RegExp(`^shoal-login ${key} (${form})$`, 'm').exec(output)?.[1];
    if (value !== undefined) return value;
    throw new CliError(exitCodes.failed, `${destination} did not return a login`, {
      next: 'check that SSH gives this user a shell, and not a forced command',
    });
  };
  return {
    isNewMesh: read('mesh', 'new|existing') === 'new',
    port: read('port', '\\d{1,5}'),
    ca: Buffer.from(read('ca', '[\\w+/=]+'), 'base64').toString(),
    token: read('token', '[!-~]{1,4096}'),
  };
}

/** Returns a one-time link to the console, unless the mesh has an admin user. */
async function inviteFirstAdmin(api: Api, url: URL): Promise<string | undefined> {
  if ((await api.list('listUsers')).some(({ role }) => role === 'admin')) return undefined;
  return url.origin + (await api.call('createInvitation', { body: { role: 'admin' } })).path;
}
