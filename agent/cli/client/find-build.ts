import { exitCodes } from '../../../protocol/errors.ts';
import type { Build } from '../../../protocol/schemas/stacks/build.ts';
import { CliError } from '../cli-error.ts';
import { parseStackOrDefinition } from '../parse/build-name.ts';
import type { Api } from './api.ts';

/** Finds the build that the arguments name: `STACK/NAME [BUILD]`, `STACK [BUILD]` for an upload, or only a build ID. */
export async function findBuild(api: Api, [name = '', wanted]: readonly string[]): Promise<Build> {
  const query = name.startsWith('bd_') ? undefined : parseStackOrDefinition(name);
  const isWanted = ({ id, definition, number }: Build) =>
    id === (wanted ?? name) ||
    (query !== undefined &&
      definition === query.definition &&
      (wanted === undefined || wanted.replace(/^#/, '') === String(number)));
  const build = (await api.list('listBuilds', { query: { ...query } })).find(isWanted);
  if (build !== undefined) return build;
  throw new CliError(exitCodes.notFound, `no build matches '${[name, wanted ?? []].flat().join(' ')}'`, {
    next: 'shoal build ls --history',
  });
}
