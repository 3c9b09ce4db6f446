import { statSync } from 'node:fs';
import type { Command } from 'commander';
import { isTag, namespaceOf } from '../../../../protocol/images/image-reference.ts';
import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import { usageError } from '../../cli-error.ts';
import { type DefinitionFlags, uploadSettings, withRecipeFlags } from '../../flags/build-definition.ts';
import { parseImage, stripLocalRegistry } from '../../parse/image.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { uploadBuild } from '../../upload-build.ts';

export type DirectoryFlags = DefinitionFlags & { readonly tag?: string; readonly stack?: string };

/** Declares `shoal build dir`, which also runs if no subcommand is named. */
export const addDirectoryCommand = (build: Command): Command =>
  withRecipeFlags(
    build
      .command('dir', { isDefault: true })
      .description("Upload a directory and build it; short form: 'shoal build DIRECTORY'")
      .argument('[directory]', 'Build context; its .dockerignore is applied')
      .option('-t, --tag <image>', 'Name of the image, such as shop/web:v1 (default tag: upload-NUMBER)')
      .option('--stack <name>', "Stack that owns the build and its secrets (default: the image's namespace)"),
  ).hook('preAction', ({ args }) => {
    if (build.args.length === 0 && args.length === 0) build.help({ error: true });
  });

/** Uploads a directory and returns its queued build. */
export function buildDirectory(
  session: Session,
  { tag, stack, ...flags }: DirectoryFlags,
  directory: string | undefined,
): Promise<Build> {
  if (directory === undefined) throw usageError('name the directory to build', 'shoal build . --tag STACK/NAME');
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory())
    throw usageError(`'${directory}' is neither a directory nor a build command`, 'shoal build --help');
  if (tag === undefined) throw usageError('--tag is required', `shoal build ${directory} --tag STACK/NAME`);
  const { repository: name, reference } = parseImage(tag);
  if (reference !== undefined && !isTag(reference))
    throw usageError('--tag: expected NAME or NAME:TAG, without a digest');
  const repository = stripLocalRegistry(name);
  return uploadBuild(session, {
    ...uploadSettings(repository, flags),
    ...(reference && { tag: reference }),
    stack: parseName(stack ?? namespaceOf(repository), 'stack'),
    directory,
  });
}
