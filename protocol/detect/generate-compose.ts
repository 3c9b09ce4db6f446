import { posix } from 'node:path';
import { stringify } from 'yaml';
import { type FileTree, resolvePath } from '../build-context/file-tree.ts';
import { selectContext } from '../build-context/pack-context.ts';
import type { Detection } from '../schemas/stacks/build-detection.ts';
import { detect, HEADER } from './detect.ts';
import { exposedPort } from './exposed-port.ts';
import { HEROKU_PHP, parseProcfile, portIn, processArguments } from './procfile.ts';
import { readHead, readSourceFiles } from './source-files.ts';

/** For a Dockerfile that names no port. The process gets it in `PORT`. */
const DEFAULT_PORT = 8_080;
/** Frameworks compile these into the pages that they serve, so they hold no secrets. */
const PUBLIC_VARIABLES = ['VITE_*', 'NEXT_PUBLIC_*', 'REACT_APP_*', 'VUE_APP_*', 'PUBLIC_*'];

/** A process with an empty command runs that of the image. */
type Processes = Pick<Detection, 'processes' | 'port' | 'releaseCommand'>;

/**
 * Writes a Compose file for a directory that has none, with a service for each process. `web` gets a route.
 *
 * @param dockerfileInline replaces the directory's Dockerfile, or the generated one
 * @throws ShoalError invalid-request, which says what to add
 */
export async function generateCompose(
  tree: FileTree,
  {
    context = '.',
    dockerfileInline,
  }: { readonly context?: string | undefined; readonly dockerfileInline?: string | undefined } = {},
): Promise<string> {
  const read = async (name: string) => {
    const entry = (await resolvePath(tree, posix.join(context, name)))?.entry;
    return entry?.type === 'file' ? readHead(entry) : undefined;
  };
  const dockerfile = dockerfileInline ?? (await read('Dockerfile'));
  const hasFrontEnd = (await resolvePath(tree, posix.join(context, 'package.json'))) !== undefined;
  if (dockerfile !== undefined) {
    // Any other image may have its own init, which must be process 1.
    const needsInit = dockerfile.startsWith(HEADER);
    return render(declaredProcesses(dockerfile, await read('Procfile')), { needsInit, hasFrontEnd });
  }
  const found = detect(await readSourceFiles(await selectContext(tree, { context, maxBytes: Infinity })));
  const processes = found.processes.map((each) => (each.name === 'web' ? { ...each, command: [] } : each));
  return render({ ...found, processes }, { needsInit: true, hasFrontEnd });
}

/** The Dockerfile's own command wins over the Procfile's `web`, which was often written for another platform's layout. */
function declaredProcesses(dockerfile: string, procfile: string | undefined): Processes {
  const { web, release: releaseCommand, ...workers } = Object.fromEntries(parseProcfile(procfile));
  const processes = Object.entries(workers).map(([name, command]) => ({ name, command: processArguments(command) }));
  const start = /^(CMD|ENTRYPOINT)\s/im.test(dockerfile) || HEROKU_PHP.test(web ?? '') ? undefined : web;
  const port = portIn(start ?? '') ?? exposedPort(dockerfile);
  if (web !== undefined || port !== undefined || processes.length === 0)
    processes.unshift({ name: 'web', command: start === undefined ? [] : processArguments(start) });
  return { processes, port: port ?? DEFAULT_PORT, ...(releaseCommand && { releaseCommand }) };
}

function render(
  { processes, port, releaseCommand }: Processes,
  { needsInit, hasFrontEnd }: { readonly needsInit: boolean; readonly hasFrontEnd: boolean },
): string {
  const literal = (text: string) => text.replaceAll('$', () => '$$');
  const portVariable = `\${PORT:-${port}}`;
  const services = processes.map(({ name, command }, index) => [
    name,
    {
      build: '.',
      ...(command.length > 0 && { entrypoint: command.map(literal) }),
      ...((needsInit || command.length > 0) && { init: true }),
      restart: 'always',
      env_file: [{ path: '.env', required: false }],
      ...(name === 'web' && { environment: { PORT: portVariable } }),
      'x-shoal': {
        ...(name === 'web' && { routes: [portVariable] }),
        ...(hasFrontEnd && { buildVariables: PUBLIC_VARIABLES }),
        ...(index === 0 && releaseCommand && { releaseCommand: literal(releaseCommand) }),
      },
    },
  ]);
  return `${HEADER}.\n${stringify({ services: Object.fromEntries(services) }, { lineWidth: 0, aliasDuplicateObjects: false })}`;
}
