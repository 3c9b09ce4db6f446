import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { exitCodes } from '../../protocol/errors.ts';
import { closestName } from '../../protocol/foundation/closest-name.ts';
import { CliError, hasCode } from './cli-error.ts';
import type { Api } from './client/api.ts';
import { parseImage, shortImage } from './parse/image.ts';
import { InvalidAppError } from './parse/values.ts';
import type { Session } from './session.ts';
import { printableLine } from './view/format.ts';

const LOOKUP_TIMEOUT_MS = 3_000;
const SUGGESTION = 'Did you mean ';

type Suggest = (api: Api, typed: string) => Promise<string | undefined>;

/** Returns the name that was probably meant, unless `typed` exists. A name may have been typed without its stack. */
function correct(typed: string, names: readonly string[]): string | undefined {
  if (names.includes(typed)) return undefined;
  const lastPart = (name: string) => name.slice(name.lastIndexOf('/') + 1);
  const part = closestName(typed, names.map(lastPart));
  return names.find((name) => lastPart(name) === part) ?? closestName(typed, names);
}

const inStack =
  (route: 'listApps' | 'listSecrets' | 'listVolumes'): Suggest =>
  async (api, typed) => {
    const names = (await api.list(route)).map(({ stack, name }) => `${stack}/${name}`);
    // Drops the replica of STACK/APP/REPLICA and the count of STACK/APP=REPLICAS.
    return correct(typed.replace(/=.*/, '').split('/', 2).join('/'), names);
  };

const inMesh =
  (route: 'listHosts' | 'listStacks'): Suggest =>
  async (api, typed) =>
    correct(
      typed,
      (await api.list(route)).map(({ name }) => name),
    );

const suggestStackOrApp: Suggest = async (api, typed) =>
  (typed.includes('/') ? undefined : await inMesh('listStacks')(api, typed)) ?? inStack('listApps')(api, typed);

const suggestImage: Suggest = async (api, typed) => {
  const { repository, reference } = parseImage(shortImage(typed));
  const known = new Map((await api.list('listRepositories')).map(({ name }) => [shortImage(name), name]));
  const name = correct(repository, [...known.keys()]) ?? repository;
  const stored = known.get(name);
  if (stored === undefined) return undefined;
  const images = await api.list('listImages', { params: { repository: stored } });
  const tag =
    reference &&
    closestName(
      reference,
      images.flatMap(({ tags }) => tags),
    );
  if (name === repository && (tag === undefined || tag === reference)) return undefined;
  return tag === undefined ? name : `${name}:${tag}`;
};

/** How to correct a command's first argument, by the argument's name. */
const BY_ARGUMENT: Readonly<Record<string, Suggest>> = {
  'stack/app': inStack('listApps'),
  'app-or-container': inStack('listApps'),
  'stack|stack/app': suggestStackOrApp,
  'stack|app|container': suggestStackOrApp,
  'stack/secret': inStack('listSecrets'),
  'stack/volume': inStack('listVolumes'),
  stack: inMesh('listStacks'),
  host: inMesh('listHosts'),
  image: suggestImage,
  repository: suggestImage,
};

async function lookUp(error: CliError, command: Command, session: Session): Promise<string | undefined> {
  const { image } = command.opts<{ image?: string }>();
  if (
    image !== undefined &&
    (hasCode(error, 'image-not-found') || hasCode(error, 'upstream-denied') || hasCode(error, 'upstream-unavailable'))
  )
    return suggestImage(await session.api(), image);
  if (error.exitCode !== exitCodes.notFound && !(error instanceof InvalidAppError)) return undefined;
  const [typed] = command.args;
  return typed && BY_ARGUMENT[command.registeredArguments[0]?.name() ?? '']?.(await session.api(), typed);
}

/** Adds "Did you mean" to an error about an unknown name. Returns the error unchanged if the lookup fails or is slow. */
export async function withSuggestion(error: CliError, command: Command, session: Session): Promise<CliError> {
  const timeout = sleep(LOOKUP_TIMEOUT_MS, undefined, { signal: session.signal });
  const name = await Promise.race([lookUp(error, command, session), timeout]).catch(() => undefined);
  if (!name) return error;
  const { exitCode, message, lines, next, problem } = error;
  return new CliError(exitCode, message, {
    lines: [...lines, `${SUGGESTION}${printableLine(name)}?`],
    next,
    problem,
    cause: error,
  });
}

/** Returns the details of an error without the line that `withSuggestion` has added. */
export const linesWithoutSuggestion = ({ lines }: CliError): string[] =>
  lines.filter((line) => !line.startsWith(SUGGESTION));
