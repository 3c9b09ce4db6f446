import type { Command } from 'commander';
import { limits } from '../../../protocol/limits.ts';
import type { BuildDefinitionSpec } from '../../../protocol/schemas/stacks/build-definition.ts';
import { type BuildSettings, settingsOf, specOf } from '../../../protocol/stacks/build-settings.ts';
import { buildOptionsOf } from '../../../protocol/stacks/build-summary.ts';
import { usageError } from '../cli-error.ts';
import { readLocal } from '../local-file.ts';
import {
  applyLoginFlags,
  buildMemoryOption,
  checkReadable,
  withBuildHostFlags,
  withGitSourceFlags,
} from './git-source.ts';
import { repeatable } from './option.ts';

export type DefinitionFlags = Partial<BuildSettings> & { readonly detect?: boolean };

/** Adds the flags that affect a generated Dockerfile. */
export const withScriptFlags = (command: Command): Command =>
  command
    .option('--base-image <image>', "Build on this image, without a Dockerfile (see 'shoal image ls --base')")
    .option('--build-script <text>', 'Shell commands that run during the build, instead of the detected ones')
    .option('--start-script <text>', 'Shell commands that start a container, instead of the detected ones')
    .addOption(repeatable('--build-arg <name=value>', 'Build argument'))
    .addOption(repeatable('--secret <name>', 'Secret of the stack that the build may read'));

/** Adds the flags that say how and where to build. */
export const withRecipeFlags = (command: Command): Command =>
  withBuildHostFlags(withScriptFlags(command).addOption(buildMemoryOption()))
    .option('--detect', 'Detect the language even if there is a Dockerfile or a --base-image')
    .option('--no-detect', 'Use the Dockerfile, or only --base-image and the scripts')
    .option('--dockerfile <path>', 'Path in the context directory (default: Dockerfile, generated if it is missing)')
    .option(
      '--dockerfile-inline <file>',
      "Local Dockerfile to store with the build, such as edited output of 'shoal build detect'",
    )
    .option('--target <stage>', 'Stage of the Dockerfile to build');

/** Adds the flags of `shoal build set`. */
export function withDefinitionFlags(command: Command): Command {
  withGitSourceFlags(command)
    .option('--context-dir <path>', "Directory to build (default: the repository's root)")
    .option('--repository <name>', 'Image repository to push to (default: STACK/NAME)')
    .addOption(repeatable('--deploy <app>', 'App of the stack that gets each new image; a missing app is created'))
    .option('--deploy-cluster <name>', 'Cluster to deploy to, if the app runs in several')
    .option('--canary <count>', "Update this many replicas first, then wait for 'shoal rollout continue'")
    .option('--canary-weight <percent>', 'Percentage of traffic for the new version while the rollout waits');
  return withRecipeFlags(command);
}

/** Applies flags to a definition, or to an empty one. `name` is `STACK/NAME`. @throws CliError */
export function applyFlags(name: string, flags: DefinitionFlags, before?: BuildDefinitionSpec): BuildDefinitionSpec {
  const current = settingsOf(before);
  const settings: BuildSettings = {
    ...current,
    ...flags,
    ...applyLoginFlags(current, flags),
    ...recipeSettings(flags, current),
  };
  if (!settings.deploy.some(Boolean) && (flags.deployCluster || flags.canary || flags.canaryWeight))
    throw usageError('--deploy-cluster, --canary and --canary-weight need --deploy');
  if (settings.git === '') throw usageError('--git is required');
  checkSettings(settings);
  return specOf({ ...settings, repository: settings.repository || name }, before);
}

/** Turns the flags of `withRecipeFlags` into the settings of an upload. @throws CliError */
export function uploadSettings(repository: string, flags: DefinitionFlags) {
  const settings: BuildSettings = { ...settingsOf(), ...flags, repository, ...recipeSettings(flags, settingsOf()) };
  checkSettings(settings);
  const { git, recipe } = specOf(settings);
  return { recipe, repository, ...buildOptionsOf(git) };
}

function recipeSettings(
  flags: DefinitionFlags,
  current: BuildSettings,
): Pick<BuildSettings, 'recipe' | 'dockerfileInline'> {
  const recipe = recipeType(flags, current);
  const { dockerfileInline: path, dockerfile } = flags;
  if (path && dockerfile) throw usageError('--dockerfile cannot be used with --dockerfile-inline');
  const dockerfileInline =
    path === undefined ? current.dockerfileInline : path && readLocal(path, limits.fileBytes).toString();
  if (path && dockerfileInline.trim() === '') throw usageError(`--dockerfile-inline: ${path} is empty`);
  if (dockerfileInline !== '' && (recipe !== 'dockerfile' || dockerfile))
    throw usageError(
      "this change would discard the definition's edited Dockerfile",
      "to discard it first: shoal build set STACK/NAME --dockerfile-inline ''",
    );
  return { recipe, dockerfileInline };
}

function recipeType(flags: DefinitionFlags, current: BuildSettings): BuildSettings['recipe'] {
  const { baseImage, buildScript, startScript, detect } = flags;
  const hasScripts = Boolean(baseImage || buildScript || startScript);
  const hasDockerfile = Boolean(flags.dockerfile || flags.dockerfileInline || flags.target);
  if ((hasScripts || detect) && hasDockerfile)
    throw usageError(
      '--dockerfile, --dockerfile-inline and --target cannot be used with --detect, --base-image, --build-script or --start-script',
    );
  if (hasDockerfile) return 'dockerfile';
  if (detect ?? current.recipe === 'detect') return 'detect';
  // Without --detect, a base image gets only the user's scripts.
  if (baseImage ?? current.baseImage) return 'script';
  if (!hasScripts) return 'dockerfile';
  return detect === false ? 'script' : 'detect';
}

function checkSettings(settings: BuildSettings): void {
  const { recipe, baseImage } = settings;
  if (recipe === 'script' && baseImage === '') throw usageError('--build-script and --start-script need --base-image');
  checkReadable(settings);
}
