import { posix } from 'node:path';
import { msg } from '../../messages/message.ts';
import { RESOURCE_SECTIONS, referencesOf } from './check-references.ts';
import type { Scope } from './load-context.ts';
import { removeDuplicates } from './merge.ts';
import { readEnvFiles, withFallback } from './read-env-files.ts';
import { child, entriesOf, itemsOf, mapChildren, type Node, textOf, update, withDefaults, withFields } from './tree.ts';

/** Adds all that a merged project implies, and removes the resources that no service uses. */
export function completeProject(merged: Node, scope: Scope): Node {
  const empty: Node = { at: merged.at, value: new Map(), isOmittedIfEmpty: true };
  let root = update(merged, 'services', (services) =>
    mapChildren(services, (service) => completeService(service, scope)),
  );
  root = withFields(root, {
    networks: withDefaults(child(root, 'networks') ?? empty, { default: { at: root.at, value: new Map() } }),
  });
  const services = entriesOf(child(root, 'services'));
  for (const section of RESOURCE_SECTIONS) {
    const used = new Set(services.flatMap(([, service]) => referencesOf(service, section).map(([name]) => name)));
    root = update(root, section, (resources) =>
      mapChildren(resources, (resource, key) => {
        const name = child(resource, 'external')?.value ? key : `${textOf(child(merged, 'name'))}_${key}`;
        return used.has(key) ? withDefaults(resource, { name }) : undefined;
      }),
    );
  }
  return root;
}

function completeService(merged: Node, scope: Scope): Node {
  let service = removeDuplicates(merged);
  if (!child(service, 'network_mode')?.value && entriesOf(child(service, 'networks')).length === 0) {
    service = withFields(service, { networks: withFields({ at: service.at, value: null }, { default: null }) });
  }
  return withFields(update(service, 'build', completeBuild), {
    environment: withFileEntries(service, 'environment', 'env_file', scope),
    labels: withFileEntries(service, 'labels', 'label_file', scope),
    env_file: undefined,
    depends_on: dependenciesOf(service),
  });
}

function completeBuild(build: Node): Node {
  const named = child(build, 'dockerfile_inline')?.value ? build : withDefaults(build, { dockerfile: 'Dockerfile' });
  return update(named, 'args', (args) => mapChildren(args, (arg) => (arg.value === null ? undefined : arg)));
}

/** Returns the mapping under `key`, on top of the entries of the files under `filesKey`. */
function withFileEntries(service: Node, key: string, filesKey: string, scope: Scope): Node | undefined {
  const own = child(service, key);
  const list = child(service, filesKey);
  if (list === undefined) return own;
  const { usage, stackVariables } = scope.context;
  const isEnv = key === 'environment';
  const files = itemsOf(list).map((file) => {
    const path = textOf(child(file, 'path') ?? file);
    const isOfStack = isEnv && stackVariables !== undefined && path === posix.join(scope.directory, '.env');
    const isRequired = child(file, 'required')?.value !== false;
    const isMissing = isEnv && (isOfStack || !isRequired) && !scope.context.isFile(path, file.at);
    usage.isEnvFileMissing ||= isMissing;
    usage.passesAll ||= isOfStack;
    if (isMissing && isRequired && stackVariables?.size === 0)
      scope.context.report('warning', file.at, msg('sources.no-env-file'));
    return {
      path,
      at: file.at,
      isOfStack,
      isOptional: isOfStack || !isRequired,
      isRaw: child(file, 'format')?.value === 'raw',
    };
  });
  const entries = readEnvFiles(files, withFallback(scope, new Map(entriesOf(own))), isEnv ? 'variables' : 'labels');
  if (isEnv) {
    const getsAll = files.some(({ isOfStack }) => isOfStack);
    for (const [name, value] of stackVariables ?? [])
      if (entries.has(name) || (getsAll && !usage.secretVariables.has(name))) entries.set(name, { at: list.at, value });
  }
  for (const name of entries.keys()) if (child(own, name) === undefined) usage.passed.add(name);
  return { ...(own ?? list), value: new Map([...entries, ...entriesOf(own)]) };
}

/** Returns `depends_on` with the services whose links, namespaces or volumes the service uses. */
function dependenciesOf(service: Node): Node {
  const declared = child(service, 'depends_on');
  const value = new Map(entriesOf(declared));
  const add = (node: Node | undefined, pattern: RegExp, restart?: true) => {
    const name = pattern.exec(textOf(node))?.[1];
    if (node && name !== undefined && !value.has(name)) value.set(name, withFields(node, { restart }));
  };
  for (const link of itemsOf(child(service, 'links'))) add(link, /^([^:]*)/, true);
  for (const key of ['network_mode', 'ipc', 'pid', 'uts', 'cgroup']) add(child(service, key), /^service:(.*)/, true);
  for (const source of itemsOf(child(service, 'volumes_from'))) add(source, /^(?!container:)([^:]*)/);
  return mapChildren({ at: (declared ?? service).at, value, isOmittedIfEmpty: true }, (dependency) =>
    withDefaults(dependency, { condition: 'service_started', required: true }),
  );
}
