import { limits } from '../../../protocol/limits.ts';
import type { GitSettings } from '../../../protocol/schemas/stacks/git-stack.ts';
import type { GitStackRequest } from '../../../protocol/schemas/stacks/git-stack-requests.ts';
import { GIT_SETTING_NAMES, gitChangesOf, gitSettings } from '../../../protocol/stacks/build-settings.ts';
import { usageError } from '../cli-error.ts';
import { applyLoginFlags, checkReadable } from '../flags/git-source.ts';
import { settingsOf } from '../flags/stack.ts';
import type { GitDeployFlags } from '../flags/stack-git.ts';
import type { Io } from '../io.ts';
import { readLocal } from '../local-file.ts';
import { parsePair } from '../parse/values.ts';
import { optionsOf } from './apply-request.ts';

const read = (path: string): string => readLocal(path, limits.fileBytes).toString();

/** Converts flags to a request that has only what they change. @throws CliError */
export function gitRequestOf(
  name: string,
  flags: GitDeployFlags,
  before: GitSettings | undefined,
  env: Io['env'],
): GitStackRequest {
  refuseLocalFlags(name, flags);
  // The stored token must not go to another server unless the user names it again.
  const stored = flags.git === undefined || flags.git === before?.url ? before : undefined;
  const settings = { ...gitSettings(before), ...flags, ...applyLoginFlags(gitSettings(stored), flags) };
  checkReadable({ ...settings, dockerfileInline: '' });
  const given = GIT_SETTING_NAMES.filter((each) => flags[each] !== undefined);
  const request = {
    ...settingsOf(flags, env),
    ...gitChangesOf(settings, stored, given),
    composeFiles: flags.file?.filter((path) => path !== ''),
    compose: flags.composeInline === '' ? null : flags.composeInline && read(flags.composeInline),
    dockerfiles: flags.dockerfileInline && changeDockerfiles(before?.dockerfiles, flags.dockerfileInline),
    ...optionsOf(flags),
    // A push prunes and rolls back by default.
    prune: undefined,
    rollback: flags.rollback ? undefined : false,
  } satisfies Partial<Record<keyof GitStackRequest | 'prune', unknown>>;
  return Object.fromEntries(Object.entries(request).filter(([, value]) => value !== undefined));
}

function refuseLocalFlags(name: string, flags: GitDeployFlags): void {
  if (flags.localBuild || flags.registry !== undefined)
    throw usageError('--local-build and --registry need local files; a git repository is built on the mesh');
  const outside = flags.file?.find((path) => /^\/|(^|\/)\.\.(\/|$)/.test(path));
  if (outside !== undefined && flags.git !== undefined)
    throw usageError(`--file: with --git, give a path in the repository instead of ${outside}`);
  // A script that means its local file must not deploy the repository's file of the same name.
  if (flags.file !== undefined && flags.git === undefined)
    throw usageError(
      `stack ${name} follows a git repository, so it takes no local Compose files`,
      `to choose files in the repository, add --git URL; to use local files, first run: shoal stack disconnect ${name}`,
    );
}

function changeDockerfiles(before: GitSettings['dockerfiles'], pairs: readonly string[]) {
  const texts = new Map(Object.entries(before ?? {}));
  for (const [service, path] of pairs.map((pair) => parsePair(pair, '--dockerfile-inline'))) {
    if (path !== '') texts.set(service, read(path));
    else if (!texts.delete(service)) throw usageError(`--dockerfile-inline: ${service} has no edited Dockerfile`);
  }
  return Object.fromEntries(texts);
}
