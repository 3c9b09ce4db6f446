import { loadProject } from '../../../protocol/compose/load-project.ts';
import { mapProject } from '../../../protocol/compose/map-project.ts';
import { diskFiles } from '../disk-files.ts';
import type { ComposeFlags } from '../flags/stack.ts';
import type { Io } from '../io.ts';
import { parseName } from '../parse/values.ts';

/** Loads and maps Compose files. Without `given`, the stack is named after the project. `document` is absent if a notice is an error. */
export function readStack(given: string | undefined, flags: ComposeFlags, env: Io['env']) {
  const { project, notices } = loadProject({
    files: diskFiles,
    workingDirectory: process.cwd(),
    composeFiles: flags.file ?? [],
    variables: Object.fromEntries(Object.entries(env).map(([key, value = '']) => [key, value])),
    ...(flags.envFile && { envFiles: flags.envFile }),
    ...(flags.profile && { profiles: flags.profile }),
    ...(given === undefined ? {} : { name: parseName(given, 'stack') }),
  });
  if (project === undefined) return { notices };
  const name = given ?? stackNameOf(project.name);
  const mapped = mapProject(project, { stack: name, files: diskFiles, routes: [...(flags.route ?? [])] });
  const { document, builds } = mapped;
  return {
    name,
    directory: project.directory,
    model: project.model,
    document,
    builds,
    notices: [...notices, ...mapped.notices],
  };
}

/** A project's name may contain underscores, but a stack's name is a DNS label. */
const stackNameOf = (project: string): string =>
  parseName(project.replaceAll('_', '-').slice(0, 63).replace(/-+$/, ''), 'stack');
