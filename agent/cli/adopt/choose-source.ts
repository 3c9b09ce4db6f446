import { posix } from 'node:path';
import { formatNotice } from '../../../protocol/compose/format-notice.ts';
import { networkNameOf } from '../../../protocol/compose/mapping/names.ts';
import { DEFAULT_ROOT } from '../../../protocol/compose/memory-files.ts';
import type { ProjectFiles } from '../../../protocol/compose/project.ts';
import { type LoadedSource, loadSource } from '../../../protocol/compose/source/load-source.ts';
import { EMPTY_SOURCE } from '../../../protocol/compose/source/stack-source.ts';
import type { ComposeSource } from '../../../protocol/schemas/stacks/stack-source.ts';
import { formatRoute } from '../../../protocol/traffic/route-syntax.ts';
import { diskFiles } from '../disk-files.ts';
import { findDifference, findLostMount } from './compare-source.ts';
import { type DockerHost, labelsOf } from './docker-host.ts';
import { type Data, dataOf } from './mounts.ts';
import { type Contents, withFiles } from './project-files.ts';
import type { Project } from './projects.ts';
import { caddySitesOf, traefikHostsOf } from './proxy-labels.ts';
import { exposedPortsOf } from './service-definition.ts';
import { ComposeWriter } from './write-compose.ts';

/** The files from which a project's stack is deployed. */
export interface Source {
  /** The services that it covers. */
  readonly project: Project;
  readonly data: readonly Data[];
  readonly loaded: LoadedSource;
  readonly compose: ComposeSource;
  /** True for the project's own files, without edits. */
  readonly isOwn?: boolean;
  /** Says where the files come from, and why not from the project's own. */
  readonly description: string;
  /** What keeps it from being deployed, besides the errors of its files. */
  readonly errors: readonly string[];
}

export interface SourceOptions {
  readonly stack: string;
  /** As `APP=NAME:PORT`. */
  readonly routes: readonly string[];
  /** The Docker networks that other projects use too. */
  readonly sharedNetworks: readonly string[];
  /** Files that a user has edited. They replace those of the project. */
  readonly edited?: Contents | undefined;
}

type Settings = Pick<ComposeSource, 'composeFiles' | 'envFiles' | 'profiles'>;

/** Returns the routes of the sites in Caddy's labels. Coolify sets Traefik's too, and those can carry policies. */
const caddyRoutesOf = ({ services }: Project): string[] =>
  services.flatMap(({ key, containers: [first] }) =>
    caddySitesOf(labelsOf(first), exposedPortsOf(first.Config)[0] ?? '80').flatMap(({ host, route }) =>
      route && !traefikHostsOf(labelsOf(first)).includes(host) ? `${key}=${route}` : [],
    ),
  );

/** Loads files as the agent will, and returns the request that has what they read. */
function load(project: Project, data: readonly Data[], tree: ProjectFiles, settings: Settings, options: SourceOptions) {
  const root = posix.dirname(settings.composeFiles?.[0] ?? '');
  const fromRoot = (paths: readonly string[] = []) => paths.map((path) => posix.relative(root, path));
  const variables = { PWD: project.directory ?? root, HOME: /^\/home\/[^/]+/.exec(root)?.[0] ?? '/root' };
  const isVolume = (path: string) => data.some((each) => each.kind === 'directory' && each.path === path);
  const loadWith = (routes: string[]) => {
    const change = {
      ...settings,
      root,
      composeFiles: fromRoot(settings.composeFiles),
      envFiles: fromRoot(settings.envFiles),
      routes,
      variables,
    };
    const loaded = loadSource(
      EMPTY_SOURCE,
      { ...change, tree },
      { stack: options.stack, hasSecret: () => true, isVolume },
    );
    const entries = loaded.source.files.map(
      ({ holds: _holds, isSealed: _sealed, isOfService: _ofService, ...entry }) => entry,
    );
    return { project, data, loaded, compose: { ...change, entries, directories: [] } };
  };
  const routes = [...caddyRoutesOf(project), ...options.routes];
  const first = loadWith(routes);
  // A proxy with its own certificates keeps port 443 for the names in its configuration.
  const passed = first.loaded.notices.flatMap(({ level, codedDetail }) =>
    level === 'warning' && codedDetail?.code === 'mapping.proxy-suggestion'
      ? [codedDetail.params?.flags].flat().map(String)
      : [],
  );
  const named = passed.filter((route) => !route.includes('/NAME:'));
  return named.length > 0 ? loadWith([...named, ...routes]) : first;
}

/** Loads a project's own files, with the profiles of the services that have containers. */
function loadOwn(project: Project, data: readonly Data[], tree: ProjectFiles, options: SourceOptions) {
  const settings = { composeFiles: [...project.composeFiles], envFiles: [...project.envFiles] };
  const all = load(project, data, tree, { ...settings, profiles: ['*'] }, options).loaded.project?.model.services;
  const profiles = project.services.flatMap(({ key }): string[] => Object(all)[key]?.profiles?.slice(0, 1) ?? []);
  return load(project, data, tree, { ...settings, profiles: [...new Set(profiles)] }, options);
}

const routesOf = ({ document }: LoadedSource) =>
  (document?.apps ?? []).flatMap(({ name, routes = [] }) =>
    routes.map((route) => ({ text: `${name}=${formatRoute(route)}`, route })),
  );

/**
 * Uses a project's own files if they still describe its containers, and otherwise writes new ones.
 *
 * @param whole the project with the services that only its own files can cover, such as its proxy
 */
export function chooseSource(host: DockerHost, project: Project, whole: Project, options: SourceOptions): Source {
  const data = dataOf(host, project);
  const root = project.directory ?? DEFAULT_ROOT;
  const writer = new ComposeWriter(host, project, options.stack, diskFiles);
  const written = writer.write(data);
  const loadWritten = (contents: Contents) =>
    load(project, data, withFiles(diskFiles, root, contents), { composeFiles: [`${root}/compose.yaml`] }, options);
  const generated = loadWritten(written);
  const wholeData = whole === project ? data : dataOf(host, whole);
  const [file] = project.composeFiles;
  const { edited } = options;
  if (edited) {
    const tree = withFiles(diskFiles, posix.dirname(file ?? root), edited);
    // --out has written the project's own files if they fit. Those need their overrides, env files and profiles.
    const unedited = chooseSource(host, project, whole, { ...options, edited: undefined });
    const isOwn = file && (!edited['compose.yaml'] || (unedited.isOwn && edited[posix.basename(file)]));
    const source = isOwn ? loadOwn(unedited.project, unedited.data, tree, options) : loadWritten(edited);
    const lost = source.loaded.document && findLostMount(source.project, source.data, source.loaded);
    return {
      ...source,
      description: 'the edited files',
      errors: lost ? [`the files do not fit the containers: ${lost}`] : [],
    };
  }
  const errors = writer.unreadable.map(
    (name) => `the Swarm secret ${name} can be read only from a task on this node. Move one here`,
  );
  const fromContainers = (reason?: string): Source => ({
    ...generated,
    errors,
    description: `its containers${reason ? `, because ${reason}` : ''}`,
  });
  if (file === undefined) return fromContainers();
  const missing = [...project.composeFiles, ...project.envFiles].find((path) => diskFiles.stat(path) === undefined);
  if (missing) return fromContainers(`${missing} does not exist`);
  let own = loadOwn(whole, wholeData, diskFiles, options);
  // Only the image may say which port Traefik uses.
  const lacking = routesOf(generated.loaded).filter(({ text }) =>
    routesOf(own.loaded).every((each) => each.text !== text),
  );
  const plain = lacking.flatMap(({ text, route }) =>
    route.options?.policies || route.options?.stripPrefix ? [] : text,
  );
  if (own.loaded.document && plain.length > 0)
    own = loadOwn(whole, wholeData, diskFiles, { ...options, routes: [...plain, ...options.routes] });
  const { document, notices } = own.loaded;
  const error = notices.find(({ level }) => level === 'error');
  const renamed = options.sharedNetworks.find(
    (name) => !document?.networks?.some((each) => each.name === networkNameOf(name)),
  );
  const difference = error
    ? formatNotice(error)
    : (findDifference(host, whole, own.loaded, generated.loaded.document) ??
      findLostMount(whole, wholeData, own.loaded) ??
      (renamed && `other projects would not find the network ${renamed}`) ??
      (lacking.length > plain.length ? `they do not give the port of ${lacking[0]?.route.host}` : undefined));
  return difference
    ? fromContainers(`${file} does not fit: ${difference}`)
    : { ...own, isOwn: true, errors: [], description: project.composeFiles.join(', ') };
}
