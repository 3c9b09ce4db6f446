import type { Command } from 'commander';
import { parseDuration, parseMemory } from '../parse/values.ts';
import { type ConfirmFlags, withConfirmFlags } from './confirm.ts';
import { type DetachFlag, withDetachFlag } from './detach.ts';
import { option, repeatable } from './option.ts';
import { type VerboseFlag, withVerboseFlag } from './verbose.ts';

export interface ComposeFlags {
  readonly file?: readonly string[];
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  readonly route?: readonly string[];
}

export interface ConfigFlags extends ComposeFlags {
  readonly showSecrets?: boolean;
}

export interface StackDeployFlags extends ComposeFlags, ConfirmFlags, DetachFlag, VerboseFlag {
  readonly resetOverrides?: boolean;
  readonly prune?: boolean;
  readonly rollback: boolean;
  readonly pull?: boolean;
  readonly overwrite?: readonly string[];
  readonly autoPorts?: boolean;
  /** Milliseconds. */
  readonly ttl?: number;
  /** Milliseconds. */
  readonly healthyDeadline?: number;
  readonly localBuild?: boolean;
  /** Bytes. */
  readonly buildMemory?: number;
  readonly registry?: string;
  readonly dryRun?: boolean;
}

/** Adds the flags that select Compose files and their variables. */
export const withComposeFlags = (command: Command): Command =>
  command
    .addOption(
      repeatable('-f, --file <file>', 'Compose file to use instead of compose.yaml; later files override earlier ones'),
    )
    .addOption(repeatable('--env-file <file>', 'File of variables to use instead of .env'))
    .addOption(repeatable('--profile <name>', 'Include the services of this profile'))
    .addOption(
      repeatable(
        '--route <service=name:port>',
        "Serve a service's port over HTTPS at this host name; service=tls/name:port passes TLS through to it",
      ),
    );

export const healthyDeadlineOption = () =>
  option(
    '--healthy-deadline <duration>',
    'Time limit for each service to become healthy (default: 5m, or what its health check needs)',
    parseDuration,
  );

/** Adds the flags that `shoal stack deploy` and `shoal up` share. */
export const withStackDeployFlags = (command: Command): Command =>
  withVerboseFlag(withDetachFlag(withConfirmFlags(withComposeFlags(command))))
    .option('--reset-overrides', "Undo all changes that were made outside the stack's source")
    .option('--prune', 'Remove the services that are no longer in the files')
    .option('--no-rollback', 'Keep the other changes if a service fails')
    .addOption(healthyDeadlineOption())
    .addOption(
      repeatable('--overwrite <directory>', 'Copy this mounted directory even if the app has changed its files'),
    )
    .option('--pull', 'Look up the tags of upstream images again')
    .option('--auto-ports', 'Use a free port in place of a port or route name that is taken')
    .addOption(
      option('--ttl <duration>', "Remove the stack and its new volumes after this time; 'none' cancels that", (text) =>
        text === 'none' ? 0 : parseDuration(text),
      ),
    )
    .addOption(
      option(
        '--build-memory <size>',
        'Memory limit of each build on the mesh (default: 1g, less on small hosts)',
        parseMemory,
      ),
    )
    .option('--local-build', "Build images with this machine's Docker instead of on the mesh")
    .option(
      '--registry <host:port>',
      "The mesh's registry; implies --local-build (default: the local one, or port 5443 of a remote API's host)",
    )
    .option('--dry-run', 'Show the plan without deploying; images are still built and pushed');
