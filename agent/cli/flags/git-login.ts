import { type Command, Option } from 'commander';
import { hasNewToken, type LoginSettings } from '../../../protocol/build-settings.ts';
import { usageError } from '../cli-error.ts';

/** Adds the flags that say how a git repository is read. */
export const withGitLoginFlags = (command: Command): Command =>
  command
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
