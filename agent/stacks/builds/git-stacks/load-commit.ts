import { randomBytes } from 'node:crypto';
import { posix } from 'node:path';
import {
  type FileTree,
  LINK_BYTES_MAX,
  memoryFile,
  readText,
  resolvePath,
} from '../../../../protocol/build-context/file-tree.ts';
import { FILE_NAMES } from '../../../../protocol/compose/loader/discover-project.ts';
import { DEFAULT_ROOT } from '../../../../protocol/compose/memory-files.ts';
import { applySettings } from '../../../../protocol/compose/source/settings.ts';
import { generateCompose, type SecretDefinition } from '../../../../protocol/detect/generate-compose.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { StackSettings } from '../../../../protocol/schemas/stacks/stack-source.ts';
import { variablesOfSecret } from '../../../../protocol/stacks/build-inputs.ts';
import type { SeedItem } from '../../../../protocol/storage/seed-archive.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';
import { notice } from '../../deploys/core/draft.ts';
import type { PlanRequest } from '../../deploys/source/plan-request.ts';
import { type LoadedStack, StackLoader } from '../../deploys/source/stack-loader.ts';
import { forgeSecret } from '../extension-points.ts';
import type { Commit } from '../source/git.ts';
import { withProjectFiles } from '../source/with-project-files.ts';
import type { GitStacksDeps } from './deps.ts';
import type { Connection } from './repository.ts';

/** Git compresses and shares content, so a small repository can hold far more. */
const DIRECTORY_BYTES_MAX = 2 ** 30;

export interface LoadedCommit extends LoadedStack {
  /** Plans these files. It is valid only while the commit can be read. */
  readonly request: PlanRequest;
  readonly generatedCompose: string | undefined;
  /** What a plan cannot learn from the generated Compose file. */
  readonly detectionNotices: readonly StackNotice[];
}

/** Loads the Compose files of a commit with the stack's variables. It reads no path on this host. @throws ShoalError */
export async function loadCommit(
  deps: GitStacksDeps,
  stack: Connection,
  { tree, commit }: Commit,
  changes: StackSettings = {},
): Promise<LoadedCommit> {
  const { composeFiles = [], compose, dockerfiles = {} } = stack.settings;
  const found = await Promise.all(FILE_NAMES.map((name) => tree.stat(name)));
  const loader = new StackLoader(deps, stack.stack);
  const generatedCompose =
    composeFiles.length > 0 || found.some(Boolean)
      ? undefined
      : (compose ??
        (await generateCompose(tree, {
          dockerfileInline: (await tree.stat('Dockerfile')) ? undefined : Object.values(dockerfiles)[0],
          // A preview gets no value, but it must describe the build as its parent does, to use that image.
          findSecret: stack.pin
            ? secretFinder(new StackLoader(deps, stack.pin.parent), stack, {})
            : secretFinder(loader, stack, changes),
        })));
  const project = generatedCompose === undefined ? tree : withComposeFile(tree, generatedCompose);
  const logins = loginsOf(loader, stack);
  const sizes: DirectorySizes = new Map();
  // Shoal knows the entrypoint of a Dockerfile that it writes, and a user's Compose file replaces one on purpose.
  const mayLoseEntrypoint =
    generatedCompose !== undefined && compose === undefined && (await tree.stat('Dockerfile')) !== undefined;
  const isRails = generatedCompose !== undefined && (await needsRailsSecret(tree));
  return withProjectFiles(project, DEFAULT_ROOT, (files) => {
    const given: PlanRequest = {
      tree: files,
      commit,
      compose: { ...changes, composeFiles },
      itemsOf: (path) => directoryItems(tree, path, sizes),
    };
    const asGiven = loader.load(given);
    const addsSecret = isRails && asGiven.document !== undefined && !hasRailsSecret(asGiven);
    const request = addsSecret ? withRailsSecret(given) : given;
    const loaded = addsSecret ? loader.load(request) : asGiven;
    const notices = [...loaded.notices, ...checkReach(logins, loaded)];
    const detectionNotices = mayLoseEntrypoint ? checkEntrypoints(loaded) : [];
    if (addsSecret) detectionNotices.push(notice('note', msg('detect.rails-secret')));
    return { ...loaded, request, generatedCompose, notices, detectionNotices };
  });
}

/** Checks whether a commit is a Rails app without the key of its credentials. Such an app starts only with a secret from a variable. */
async function needsRailsSecret(tree: FileTree): Promise<boolean> {
  const has = async (path: string) => (await tree.stat(path)) !== undefined;
  if (!(await has('Gemfile')) || !(await has('config/application.rb'))) return false;
  return !(await has('config/master.key')) && !(await has('config/credentials/production.key'));
}

/** A generated SECRET_KEY_BASE would win over the one in the credentials that RAILS_MASTER_KEY opens, and end all sessions. */
const hasRailsSecret = ({ source }: LoadedStack): boolean =>
  source.variables.some(({ name, value }) => ['SECRET_KEY_BASE', 'RAILS_MASTER_KEY'].includes(name) && value);

/** Sets an ordinary variable, in the form that `rails secret` prints. The deploy stores it, so later pushes keep it. */
const withRailsSecret = (request: PlanRequest): PlanRequest => ({
  ...request,
  compose: { ...request.compose, set: { ...request.compose?.set, SECRET_KEY_BASE: randomBytes(64).toString('hex') } },
});

/** Warns of the Procfile's processes that start without the image's entrypoint, which may be that of its base image. */
function checkEntrypoints({ document }: LoadedStack): StackNotice[] {
  const names = document?.apps.flatMap(({ name, spec }) => (spec.entrypoint === undefined ? [] : name)) ?? [];
  return names.map((name) => notice('warning', msg('pushes.entrypoint-replaced', { name })));
}

const loginsOf = ({ deps, stack }: StackLoader, { settings }: Connection) => [
  settings.auth?.secret,
  deps.extensions.one(forgeSecret)(stack),
];

/** Returns a function that finds the stack's secret for an ID of a build, or else its variable. It never finds a login. */
function secretFinder(loader: StackLoader, connection: Connection, changes: StackSettings) {
  const logins = loginsOf(loader, connection);
  const isSecret = (name: string) => !logins.includes(name) && liveSecret(loader.deps.records, loader.stack, name);
  const { variables } = applySettings(loader.stored, loader.check(changes));
  const isVariable = (name: string) =>
    variables.some((each) => each.name === name && each.origin !== 'file' && each.value);
  return (id: string): SecretDefinition | undefined => {
    const names = [id, ...variablesOfSecret(id), id.toLowerCase(), id.toLowerCase().replaceAll('_', '-')];
    const name = names.find(isSecret);
    const environment = names.find(isVariable);
    if (name !== undefined) return { external: true, name };
    return environment === undefined ? undefined : { environment };
  };
}

const withComposeFile = (tree: FileTree, text: string): FileTree => ({
  list: (directory) => tree.list(directory),
  stat: async (path) => (path === FILE_NAMES[0] ? memoryFile(text) : tree.stat(path)),
});

/** Refuses a mount from above the repository, which would be an empty volume, and any use of the repository's own login. */
function checkReach(
  logins: readonly (string | undefined)[],
  { document, project, builds }: LoadedStack,
): StackNotice[] {
  if (document === undefined || project === undefined) return [];
  const isOutside = (path: string) => !`${posix.resolve(project.directory, path)}/`.startsWith(`${DEFAULT_ROOT}/`);
  const checkSecret = (name: string | undefined, at: StackNotice['at']) =>
    name !== undefined && logins.includes(name) ? notice('error', msg('pushes.login-used', { name }), at) : [];
  const ofBuilds = builds.flatMap(({ service, secrets = [] }) =>
    secrets.flatMap(({ secret }) => checkSecret(secret, project.locate(['services', service, 'build', 'secrets']))),
  );
  const ofApps = document.apps.flatMap(({ spec, localMounts = [], at }) => [
    ...localMounts.flatMap(({ path, ...mount }) =>
      isOutside(path) ? notice('error', msg('pushes.mount-outside', { path }), mount.at) : [],
    ),
    ...fromAllContainers(spec, ({ secrets }) => secrets).flatMap(({ name }) => checkSecret(name, at)),
  ]);
  return [...ofApps, ...ofBuilds];
}

/** The directories of a commit that have been read. They share the limits. */
type DirectorySizes = Map<string, { readonly count: number; readonly sizeBytes: number }>;

/** Streams a mounted directory. The links in it are copied, not followed. */
async function* directoryItems(tree: FileTree, directory: string, sizes: DirectorySizes): AsyncGenerator<SeedItem> {
  const root = await resolvePath(tree, directory);
  if (root === undefined) return;
  const queue = ['.'];
  sizes.delete(directory);
  const countLeft = sizes.values().reduce((left: number, { count }) => left - count, limits.seedEntries);
  const bytesLeft = sizes.values().reduce((left, { sizeBytes }) => left - sizeBytes, DIRECTORY_BYTES_MAX);
  let totalBytes = 0;
  for (const path of queue) {
    const full = posix.join(root.path, path);
    const found = await tree.stat(full);
    if (found === undefined) continue;
    const { type: kind, mode } = found;
    if (kind === 'directory') for (const name of await tree.list(full)) queue.push(posix.join(path, name));
    const sizeBytes = kind === 'file' ? found.sizeBytes : 0;
    totalBytes += sizeBytes;
    if (totalBytes > bytesLeft || queue.length > countLeft)
      throw new ShoalError(
        'too-large',
        msg('pushes.directory-too-large', {
          path: directory,
          size: formatBytes(DIRECTORY_BYTES_MAX),
          count: limits.seedEntries,
        }),
      );
    const content = kind === 'symlink' ? await readText(full, found, LINK_BYTES_MAX) : '';
    yield {
      entry: { path, kind, mode, sizeBytes, content, uid: 0, gid: 0 },
      body: kind === 'file' ? found.read() : [],
    };
  }
  sizes.set(directory, { count: queue.length, sizeBytes: totalBytes });
}
