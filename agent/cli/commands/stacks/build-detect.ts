import { statSync } from 'node:fs';
import { type Command, Option } from 'commander';
import type { Detection } from '../../../../protocol/schemas/stacks/build-detection.ts';
import { settingsOf, specOf } from '../../../../protocol/stacks/build-settings.ts';
import { usageError } from '../../cli-error.ts';
import type { Handle, Handler } from '../../command-module.ts';
import { type DefinitionFlags, uploadSettings, withScriptFlags } from '../../flags/build-definition.ts';
import { detectDirectory, readingDirectory, sourceTree } from '../../local-source.ts';
import { parseDefinition } from '../../parse/build-name.ts';
import type { Session } from '../../session.ts';
import { printableLine } from '../../view/format.ts';

/** Adds `shoal build detect`. */
export function addDetectCommand(build: Command, handle: Handle): void {
  const command = build
    .command('detect')
    .description('Print the Dockerfile that Shoal generates for a source without one')
    .argument('[source]', 'A directory, or the STACK/NAME of a build definition (default: .)')
    .addOption(
      new Option('--compose', "Print a Compose file for the directory's processes instead").conflicts([
        'baseImage',
        'buildScript',
        'startScript',
        'buildArg',
        'secret',
      ]),
    );
  handle(withScriptFlags(command), detect);
}

const detect: Handler<DefinitionFlags & { readonly compose?: boolean }> = async (
  session,
  { compose, ...given },
  [source = '.'],
) => {
  const flags = { ...given, detect: true, dockerfileInline: '' };
  const isDirectory = statSync(source, { throwIfNoEntry: false })?.isDirectory() === true;
  if (!isDirectory && (compose || !/^[\w-]+\/[\w-]+$/.test(source))) throw usageError(`'${source}' is not a directory`);
  const print = (text: string, json: object) =>
    session.options.json === true ? session.json(json) : session.lines(text.trimEnd().split('\n').map(printableLine));
  if (compose) {
    const { generateCompose } = await import('../../../../protocol/detect/generate-compose.ts');
    const text = await readingDirectory(source, () => generateCompose(sourceTree(source)));
    return print(text, { compose: text });
  }
  const { recipe } = uploadSettings('', flags);
  const detection = await (isDirectory ? detectDirectory(source, recipe) : detectDefinition(session, source, flags));
  print(detection.dockerfile, detection);
  if (session.options.json === true) return;
  if (isDirectory)
    session.info('to edit it, save it as Dockerfile, and list .git, .env and installed packages in .dockerignore');
  else session.info(`to use an edited copy: shoal build set ${source} --dockerfile-inline FILE`);
};

async function detectDefinition(session: Session, name: string, flags: DefinitionFlags): Promise<Detection> {
  const params = parseDefinition(name);
  const api = await session.api();
  const { spec } = await api.call('getBuildDefinition', { params });
  const { git, recipe } = specOf({ ...settingsOf(spec), ...flags, recipe: 'detect' }, spec);
  return api.call('detectBuild', { params: { stack: params.stack }, body: { git, recipe } });
}
