import type { Command } from 'commander';
import { GIT_SETTING_NAMES, type GitFields } from '../../../protocol/stacks/build-settings.ts';
import { withBuildHostFlags, withGitSourceFlags } from './git-source.ts';
import { repeatable } from './option.ts';
import type { StackDeployFlags } from './stack.ts';

export interface GitDeployFlags extends StackDeployFlags, Partial<GitFields> {
  readonly head?: boolean;
  readonly dockerfileInline?: readonly string[];
  readonly composeInline?: string;
}

/** The flags that need a repository. */
export const GIT_FLAGS = [
  ...GIT_SETTING_NAMES.filter((name) => name !== 'buildMemory'),
  'head',
  'dockerfileInline',
  'composeInline',
] as const;

export const GIT_HELP = `
With --git, -f names files in the repository, and --env-file stores the variables of a local file.
The stack keeps these settings. Afterwards, 'shoal stack deploy NAME' deploys the latest commit,
or confirms a push that waits for a member. With flags that only change settings, it keeps the
commit that runs, so a rollback holds. Add --head to deploy the latest commit too.
`;

/** Adds the flags that connect a stack to a git repository. */
export function withGitFlags(command: Command): Command {
  return withBuildHostFlags(withGitSourceFlags(command))
    .option('--head', 'Deploy the latest commit, also with other settings or after a rollback')
    .addOption(
      repeatable(
        '--dockerfile-inline <service=file>',
        "Local file to use instead of a service's generated Dockerfile; 'service=' discards it",
      ),
    )
    .option('--compose-inline <file>', "Local file to use instead of the generated Compose file; '' discards it");
}
