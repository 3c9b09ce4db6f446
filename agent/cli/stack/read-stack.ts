import { loadProject } from '../../../protocol/compose/load-project.ts';
import { mapProject } from '../../../protocol/compose/map-project.ts';
import type { Confined } from '../disk-files.ts';
import { diskFiles, filesOf } from '../disk-files.ts';
import type { ComposeFlags } from '../flags/stack.ts';
import type { Io } from '../io.ts';
import { parseName } from '../parse/values.ts';

export const environmentOf = (env: Io['env']): Record<string, string> =>
  Object.fromEntries(Object.entries(env).map(([key, value = '']) => [key, value]));

/** Loads Compose files without a stored source. Without `given`, the stack is named after the Compose project. */
export function findProject(given: string | undefined, flags: ComposeFlags, io: Pick<Io, 'env'> & Confined) {
  const loaded = loadProject({
    files: filesOf(io),
    workingDirectory: process.cwd(),
    composeFiles: flags.file ?? [],
    variables: environmentOf(io.env),
    stackVariables: new Map(),
    ...(flags.envFile && { envFiles: flags.envFile }),
    ...(flags.profile && { profiles: flags.profile }),
    ...(given === undefined ? {} : { name: parseName(given, 'stack') }),
  });
  const { name } = loaded.usage;
  return { ...loaded, name: given ?? (name === undefined ? undefined : stackNameOf(name)) };
}

/** Loads and maps Compose files. `document` is absent if a notice is an error. */
export function readSavedStack(given: string | undefined, flags: ComposeFlags, env: Io['env']) {
  const { name, project, notices } = findProject(given, flags, { env });
  if (project === undefined || name === undefined) return { notices };
  const mapped = mapProject(project, { stack: name, files: diskFiles, routes: [...(flags.route ?? [])] });
  return { name, model: project.model, document: mapped.document, notices: [...notices, ...mapped.notices] };
}

/** The name of a Compose project may contain underscores, but a stack's name is a DNS label. */
const stackNameOf = (project: string): string =>
  parseName(project.replaceAll('_', '-').slice(0, 63).replace(/-+$/, ''), 'stack');
