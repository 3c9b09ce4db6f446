import { Scalar, stringify } from 'yaml';
import { LoadContext } from '../compose/loader/load-context.ts';
import { LoadError } from '../compose/loader/load-error.ts';
import { parseYaml } from '../compose/loader/parse-yaml.ts';
import { plainScalar } from '../compose/loader/plain-scalar.ts';
import {
  child,
  entriesOf,
  isList,
  isMapping,
  itemsOf,
  mapChildren,
  type Node,
  textOf,
  update,
  withFields,
} from '../compose/loader/tree.ts';
import { DEFAULT_ROOT, entriesOfTexts, memoryFiles } from '../compose/memory-files.ts';
import { notice } from '../compose/notices.ts';
import { limits } from '../limits.ts';
import { msg } from '../messages/message.ts';
import type { StackNotice } from '../schemas/stacks/stack-document.ts';
import type { SourceEntry } from '../schemas/stacks/stack-source.ts';
import type { Template } from '../schemas/stacks/template.ts';
import { readHeader } from './header.ts';
import { type InlineFile, withoutContent, withVolumes } from './mounts.ts';
import { findSites, withoutPaths } from './sites.ts';
import { describeVariables, referencesOf, withSharedDefaults } from './variables.ts';

export const COMPOSE_FILE = 'compose.yaml';
const TEMPLATE_FILE = 'template';

/** A template as an ordinary Compose project, and what its installation must add. */
export interface ConvertedTemplate extends Pick<Template, 'services' | 'variables' | 'sites'> {
  readonly entries: SourceEntry[];
}

/** Converts a template. Invalid or oversized input results in an error notice, never in an exception. */
export function convertTemplate(text: string): ConvertedTemplate | { readonly error: StackNotice } {
  const files = memoryFiles({ [TEMPLATE_FILE]: text });
  const context = new LoadContext({ files, workingDirectory: DEFAULT_ROOT, composeFiles: [], variables: {} });
  try {
    return convert(text, context);
  } catch (error) {
    if (!(error instanceof LoadError)) throw error;
    return { error: notice('error', error.reason, error.at) };
  }
}

function convert(text: string, context: LoadContext): ConvertedTemplate {
  const [parsed, second] = parseYaml(`${DEFAULT_ROOT}/${TEMPLATE_FILE}`, undefined, context);
  if (second && second.value !== null) throw new LoadError(second.at, msg('templates.one-document'));
  if (parsed === undefined || entriesOf(child(parsed, 'services')).length === 0)
    throw new LoadError(parsed?.at, msg('loader.no-services'));
  const changeServices = (root: Node, change: (service: Node) => Node) =>
    update(root, 'services', (services) => mapChildren(services, change));
  const files = new Map<string, InlineFile>();
  // Aliases are expanded by now, so their definitions are no longer needed.
  const withoutAnchors = mapChildren(parsed, (field, key) => (/^x-(?!shoal$)/.test(key) ? undefined : field));
  const written = changeServices(withoutAnchors, (service) =>
    isMapping(service) ? withFields(withoutContent(service, files), { exclude_from_hc: undefined }) : service,
  );
  const root = withVolumes(changeServices(written, withoutPaths));
  const services = entriesOf(child(root, 'services'));
  const environments = services.map(([, service]) => child(service, 'environment'));
  const references = referencesOf(root, environments, context);
  const headerPort = Number.parseInt(readHeader(text).get('port') ?? '', 10) || undefined;
  const sites = findSites(new Map(entriesOf(child(written, 'services'))), references, headerPort, context);
  const variables = describeVariables(references, sites, text);
  if (variables.length > limits.stackVariables || files.size > limits.files)
    throw new LoadError(root.at, msg('loader.too-large'));

  const options = { schema: 'failsafe', lineWidth: 0, aliasDuplicateObjects: false };
  const compose = stringify(toYaml(withSharedDefaults(root, variables, context)), options);
  context.spend('bytes', compose.length, root.at);
  const mounted = [...files].map(([path, { text: content, mode }]): SourceEntry => {
    context.spend('bytes', content.length, root.at);
    return { path, kind: 'file', mode, contentBase64: Buffer.from(content).toString('base64') };
  });
  return {
    entries: [...entriesOfTexts({ [COMPOSE_FILE]: compose }), ...mounted],
    services: services.map(([name, service]) => ({ name, image: textOf(child(service, 'image')) })),
    variables,
    sites,
  };
}

/** Returns what the loader reads as the same tree. It quotes the strings that would otherwise be numbers, flags or null. */
function toYaml(node: Node): unknown {
  if (node.value === null || node.tag === '!reset') return 'null';
  if (isMapping(node)) return new Map(entriesOf(node).map(([key, field]) => [key, toYaml(field)]));
  if (isList(node)) return itemsOf(node).map(toYaml);
  const text = textOf(node);
  if (typeof node.value !== 'string' || plainScalar(text).value === text) return text;
  return Object.assign(new Scalar(text), { type: Scalar.QUOTE_DOUBLE });
}
