import { type Command, Option } from 'commander';
import {
  type BuildSettings,
  hasNewToken,
  type LoginSettings,
  SETTING_EXAMPLES,
  unreadableSettings,
} from '../../../protocol/stacks/build-settings.ts';
import { usageError } from '../cli-error.ts';

export const buildMemoryOption = () =>
  new Option('--build-memory <size>', 'Memory limit of each build on the mesh (default: 1g, less on small hosts)');

/** Adds the flags that say where to build, apart from `--build-memory`, which local Compose files have too. */
export const withBuildHostFlags = (command: Command): Command =>
  command
    .option('--build-cpu <cores>', 'CPU limit of each build (default: 1)')
    .option('--build-disk <size>', 'Disk limit of each build (default: 10g)')
    .option('--build-timeout <duration>', 'Time limit of each build (default: 30m)')
    .option('--build-cluster <name>', 'Cluster to build in')
    .option('--allow-workers', 'Also build on workers; root there can read the source and secrets and change the image')
    .option('--no-allow-workers', "Build only on full members and the cluster's own workers");

/** Adds the flags that say what a git stack or a build definition follows. */
export const withGitSourceFlags = (command: Command): Command =>
  command
    .option('--git <url>', 'HTTP(S) or SSH URL of the git repository to follow')
    .option('--branch <name>', "Branch to follow, or for a definition a pattern with '*' (default: the default branch)")
    .option('--git-tag <pattern>', "Git tags to follow, such as 'v*'; a stack deploys the newest one")
    .option('--poll <interval>', "Look for new commits this often; 'none' turns that off (default: 1m)")
    .option('--rebuild-on-base-change', 'Build again when the tag of a base image changes')
    .option('--no-rebuild-on-base-change', 'Ignore changes of base images')
    .option('--submodules', 'Also check out submodules')
    .option('--no-submodules', 'Do not check out submodules')
    .addOption(new Option('--auth <type>', 'Login for a private repository').choices(['none', 'deploy-key', 'token']))
    .option('--auth-secret <name>', 'Secret of the stack that holds the token or key (default: generate a deploy key)')
    .option('--auth-user <name>', 'User name to send with the token');

/** Applies flags to a stored login. @throws CliError if they do not fit together */
export function applyLoginFlags(current: LoginSettings, flags: Partial<LoginSettings>): LoginSettings {
  const { auth = current.auth } = flags;
  // A private key must never be sent as a token.
  const { authSecret = '', authUser = '' } = auth === current.auth ? { ...current, ...flags } : flags;
  const login = { auth, authSecret, authUser };
  if (hasNewToken(login))
    throw usageError('--auth token needs --auth-secret', 'store the token with: shoal secret set STACK/NAME');
  if (auth === 'none' && authSecret !== '') throw usageError('--auth-secret needs --auth token or --auth deploy-key');
  if (auth !== 'token' && authUser !== '') throw usageError('--auth-user needs --auth token');
  return login;
}

/** @throws CliError if a flag has a value that cannot be parsed */
export function checkReadable(settings: Partial<BuildSettings>): void {
  const [name] = unreadableSettings(settings);
  if (name !== undefined) throw usageError(`${flagOf(name)}: expected a value such as ${SETTING_EXAMPLES[name]}`);
}

export const flagOf = (name: string): string => `--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`;
