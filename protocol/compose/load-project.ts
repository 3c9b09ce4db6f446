import { posix } from 'node:path';
import { msg } from '../messages/message.ts';
import { checkReferences } from './loader/check-references.ts';
import { completeProject } from './loader/complete-project.ts';
import { discoverProject } from './loader/discover-project.ts';
import { interpolate } from './loader/interpolate.ts';
import { LoadContext } from './loader/load-context.ts';
import { LoadError } from './loader/load-error.ts';
import { loadFiles } from './loader/load-files.ts';
import { parseYaml } from './loader/parse-yaml.ts';
import type { Node } from './loader/tree.ts';
import { child, entriesOf, itemsOf, textOf, withFields } from './loader/tree.ts';
import type { Json, Loaded, LoadOptions, Project } from './project.ts';

/** Reads Compose files as Docker Compose does. Invalid or oversized input results in an error notice, never in an exception. */
export function loadProject(options: LoadOptions): Loaded {
  const context = new LoadContext(options);
  try {
    const project = load(options, context);
    if (project !== undefined && !context.hasErrors) return { project, notices: context.notices, usage: context.usage };
  } catch (error) {
    if (!(error instanceof LoadError)) throw error;
    // After an earlier error, such as a missing variable, this one is probably a consequence.
    if (!context.hasErrors) context.report('error', error.at, error.reason);
  }
  return { notices: context.notices, usage: context.usage };
}

/** Converts a mapping to a plain object. */
function toModel(node: Node, context: LoadContext): Record<string, Json> {
  const model: Record<string, Json> = {};
  for (const [key, field] of entriesOf(node)) {
    if (key === '__proto__') throw new LoadError(field.at, msg('loader.invalid-key'));
    context.spend('characters', key.length, field.at);
    if (!(field.isOmittedIfEmpty && isEmpty(field))) model[key] = toJson(field, context);
  }
  return model;
}

function isEmpty({ value }: Node): boolean {
  if (value instanceof Map) return value.size === 0;
  return Array.isArray(value) ? value.length === 0 : !value;
}

function toJson(node: Node, context: LoadContext): Json {
  context.spend('characters', textOf(node).length, node.at);
  if (node.value instanceof Map) return toModel(node, context);
  return Array.isArray(node.value) ? node.value.map((item) => toJson(item, context)) : node.value;
}

function load(options: LoadOptions, context: LoadContext): Project | undefined {
  const { paths, directory, variables } = discoverProject(options, context);
  const scope = { context, directory, variables };
  const documents = paths.flatMap((path) => parseYaml(path, undefined, context));
  const declared = documents.map((document) => child(document, 'name')).findLast(textOf);
  const name = toProjectName(
    options.name ||
      variables.get('COMPOSE_PROJECT_NAME') ||
      (declared && interpolate(textOf(declared), declared.at, scope)) ||
      posix.basename(directory),
  );
  variables.set('COMPOSE_PROJECT_NAME', name);
  context.usage.name = name;

  const merged = loadFiles(documents, scope, paths);
  for (const [, secret] of entriesOf(child(merged, 'secrets'))) {
    context.usage.secretPaths.add(textOf(child(secret, 'file')));
    context.usage.secretVariables.add(textOf(child(secret, 'environment')));
  }
  if (context.hasErrors) return undefined;
  const all = entriesOf(child(merged, 'services'));
  if (all.length === 0) throw new LoadError(merged.at, msg('loader.no-services'));
  const requested = options.profiles?.length
    ? options.profiles
    : context.lookUp(variables, 'COMPOSE_PROFILES')?.split(',');
  const profiles = new Set(requested?.map((profile) => profile.trim()));
  const active = new Map(all.filter(([, service]) => isActive(service, profiles)));
  const inactive = all.map(([service]) => service).filter((service) => !active.has(service));
  const services = { ...(child(merged, 'services') ?? merged), value: active };
  const root = completeProject(withFields(merged, { name, services }), scope);
  checkReferences(root, new Set(inactive), context);

  return {
    name,
    directory,
    model: toModel(root, context),
    variable: (name, at, purpose) => context.lookUp(variables, name, at, { purpose }),
    inactive,
    locate: (path) => nearest(root, path).at,
    isRelativeBind: (service, target) =>
      itemsOf(child(root, 'services', service, 'volumes')).some(
        (mount) => textOf(child(mount, 'target')) === target && child(mount, 'source')?.isRelative === true,
      ),
  };
}

const toProjectName = (text: string): string =>
  text
    .slice(0, 255)
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, '')
    .replace(/^[_-]+/, '');

function isActive(service: Node, profiles: ReadonlySet<string>): boolean {
  const own = itemsOf(child(service, 'profiles'));
  return own.length === 0 || profiles.has('*') || own.some((profile) => profiles.has(textOf(profile)));
}

function nearest(node: Node, [step, ...rest]: readonly (string | number)[]): Node {
  const next = step === undefined ? undefined : (child(node, String(step)) ?? itemsOf(node)[Number(step)]);
  return next === undefined ? node : nearest(next, rest);
}
