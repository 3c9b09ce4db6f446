import { posix } from 'node:path';
import { stringify } from 'yaml';
import { type FileTree, resolvePath } from '../build-context/file-tree.ts';
import { selectContext } from '../build-context/pack-context.ts';
import { ShoalError } from '../errors.ts';
import { limits } from '../limits.ts';
import type { Detection } from '../schemas/stacks/build-detection.ts';
import { declaredArguments, installVariables, mountedSecrets } from '../stacks/build-inputs.ts';
import { PUBLIC_PREFIXES } from '../stacks/looks-secret.ts';
import { detect, HEADER } from './detect.ts';
import { runsItsArguments } from './entrypoint.ts';
import { exposedPort } from './exposed-port.ts';
import { HEROKU_PHP, parseProcfile, portIn, processArguments } from './procfile.ts';
import { readInstallFiles, readPath, readSourceFiles } from './source-files.ts';

/** For a Dockerfile that names no port. The process gets it in `PORT`. */
const DEFAULT_PORT = 8_080;
/** Package managers and Rails read these although no file of the source names them. */
const USUAL_SECRETS = [
  'npmrc',
  'netrc',
  'NPM_TOKEN',
  'COMPOSER_AUTH',
  'PIP_INDEX_URL',
  'PIP_EXTRA_INDEX_URL',
  'BUNDLE_GITHUB__COM',
  'RAILS_MASTER_KEY',
];

/** An entry of the top-level `secrets`. */
export type SecretDefinition = { readonly environment: string } | { readonly external: true; readonly name: string };

interface Options {
  readonly context?: string | undefined;
  /** Replaces the directory's Dockerfile, or the generated one. */
  readonly dockerfileInline?: string | undefined;
  /** Finds the value of a secret that the build can use. Default: the file declares no secrets. */
  readonly findSecret?: (id: string) => SecretDefinition | undefined;
}

/** What a build gets besides its files. */
interface Inputs {
  readonly variables: readonly string[];
  readonly secrets: readonly (readonly [id: string, definition: SecretDefinition])[];
}

/** A process with an empty command runs that of the image. */
type Processes = Pick<Detection, 'processes' | 'port' | 'releaseCommand'> & {
  /** The commands become arguments of the image's entrypoint, instead of replacing it. */
  readonly keepsEntrypoint?: boolean;
};

/**
 * Writes a Compose file for a directory that has none, with a service for each process. `web` gets a route.
 *
 * @throws ShoalError invalid-request, which says what to add
 */
export async function generateCompose(
  tree: FileTree,
  { context = '.', dockerfileInline, findSecret }: Options = {},
): Promise<string> {
  const read = (name: string) => readPath(tree, posix.join(context, name));
  const dockerfile = dockerfileInline ?? (await read('Dockerfile'));
  const hasFrontEnd = (await resolvePath(tree, posix.join(context, 'package.json'))) !== undefined;
  const ids =
    dockerfile === undefined
      ? [...installVariables(await readInstallFiles(tree, context)), ...USUAL_SECRETS]
      : mountedSecrets(dockerfile);
  const prefixes = hasFrontEnd ? PUBLIC_PREFIXES.map((prefix) => `${prefix}*`) : [];
  const inputs: Inputs = {
    variables: [...prefixes, ...declaredArguments(dockerfile ?? '')].slice(0, limits.buildArguments),
    secrets: [...new Set(ids.slice(0, limits.secrets))].flatMap((id) => {
      const definition = findSecret?.(id);
      return definition ? [[id, definition] as const] : [];
    }),
  };
  if (dockerfile !== undefined) {
    // Any other image may have its own init, which must be process 1.
    const needsInit = dockerfile.startsWith(HEADER);
    // The script may be in the base image only, so a path that cannot be read is no error.
    const skip = (error: unknown) => (error instanceof ShoalError ? undefined : Promise.reject(error));
    const keepsEntrypoint = await runsItsArguments(dockerfile, (path) => read(path).catch(skip));
    return render({ ...declaredProcesses(dockerfile, await read('Procfile')), keepsEntrypoint }, needsInit, inputs);
  }
  const found = detect(await readSourceFiles(await selectContext(tree, { context, maxBytes: Infinity })));
  const processes = found.processes.map((each) => (each.name === 'web' ? { ...each, command: [] } : each));
  return render({ ...found, processes }, true, inputs);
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
  { processes, port, releaseCommand, keepsEntrypoint }: Processes,
  needsInit: boolean,
  { variables, secrets }: Inputs,
): string {
  const literal = (text: string) => text.replaceAll('$', () => '$$');
  const portVariable = `\${PORT:-${port}}`;
  // `web` always has PORT, but the build gets only a value that a user has set.
  const buildVariables = variables.filter((name) => name !== 'PORT');
  const build = {
    ...(variables.includes('PORT') && { args: ['PORT'] }),
    ...(secrets.length > 0 && { secrets: secrets.map(([id]) => id) }),
  };
  // `env_file` leaves out the variables of secrets, and the apps may need them too.
  const shared = secrets.flatMap(([, each]) => ('environment' in each ? [[each.environment, null]] : []));
  const services = processes.map(({ name, command }, index) => [
    name,
    {
      build: Object.keys(build).length > 0 ? { context: '.', ...build } : '.',
      ...(command.length > 0 && { [keepsEntrypoint ? 'command' : 'entrypoint']: command.map(literal) }),
      ...((needsInit || (command.length > 0 && !keepsEntrypoint)) && { init: true }),
      restart: 'always',
      env_file: [{ path: '.env', required: false }],
      ...((name === 'web' || shared.length > 0) && {
        environment: { ...Object.fromEntries(shared), ...(name === 'web' && { PORT: portVariable }) },
      }),
      'x-shoal': {
        ...(name === 'web' && { routes: [portVariable] }),
        ...(buildVariables.length > 0 && { buildVariables }),
        ...(index === 0 && releaseCommand && { releaseCommand: literal(releaseCommand) }),
      },
    },
  ]);
  const file = {
    services: Object.fromEntries(services),
    ...(secrets.length > 0 && { secrets: Object.fromEntries(secrets) }),
  };
  return `${HEADER}.\n${stringify(file, { lineWidth: 0, aliasDuplicateObjects: false })}`;
}
