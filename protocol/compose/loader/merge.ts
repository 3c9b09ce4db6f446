import type { LoadContext } from './load-context.ts';
import { child, entriesOf, isList, isMapping, itemsOf, mapChildren, type Node, textOf } from './tree.ts';

/** The values that a later file replaces as a whole, even with null. */
const REPLACED =
  /^\/services\/[^/]*\/(command$|entrypoint$|x-shoal\/(releaseCommand|updateCheck)$|healthcheck\/test$|(environment|build\/args|ulimits)\/)/;

/** Merges two normalized values at a path such as `/services/web`. The tags of `next` remain, so that they also apply to earlier files. */
export function merge(base: Node | undefined, next: Node, path: string, context: LoadContext): Node {
  if (base === undefined || base.tag === '!reset' || next.tag !== undefined || REPLACED.test(path)) return next;
  if (next.value === null) return base;
  context.spend('values', 1 + itemsOf(base).length + entriesOf(base).length, next.at);
  if (isList(base) && isList(next)) {
    // A file that is included twice contributes its items once.
    const isRepeated = base.at.file === next.at.file && base.at.line === next.at.line && base.at.key === next.at.key;
    return isRepeated ? next : { ...next, value: [...itemsOf(base), ...itemsOf(next)] };
  }
  if (!isMapping(base) || !isMapping(next)) return next;
  if (/^\/services\/[^/]*\/logging$/.test(path)) {
    const [before, after] = [base, next].map((logging) => textOf(child(logging, 'driver')));
    if (before && after && before !== after) return next;
  }
  const value = new Map(entriesOf(base));
  for (const [key, field] of entriesOf(next)) value.set(key, merge(value.get(key), field, `${path}/${key}`, context));
  return { ...base, value };
}

/** Removes the values that are tagged `!reset`, and all tags. This also charges each use of a shared node to the budget. */
export function applyTags(node: Node, context: LoadContext): Node {
  context.spend('values', 1, node.at);
  context.spend('characters', textOf(node).length, node.at);
  const untagged = node.tag === undefined ? node : { ...node, tag: undefined };
  return mapChildren(untagged, (field) => (field.tag === '!reset' ? undefined : applyTags(field, context)));
}

const byFields =
  (...keys: string[]) =>
  (item: Node) =>
    keys.map((key) => textOf(child(item, key))).join(' ');

/** What makes two items of a service's list the same item. */
const IDENTITIES = new Map<string, (item: Node) => string>([
  [
    'ports',
    (item) => `${textOf(child(item, 'host_ip')) || '0.0.0.0'} ${byFields('published', 'target', 'protocol')(item)}`,
  ],
  ['configs', (item) => textOf(child(item, 'target')) || `/${textOf(child(item, 'source'))}`],
  ['env_file', byFields('path')],
  ...['volumes', 'secrets', 'devices'].map((key) => [key, byFields('target')] as const),
  ...'cap_add cap_drop dns dns_opt dns_search expose extra_hosts links profiles security_opt tmpfs aliases'
    .split(' ')
    .map((key) => [key, textOf] as const),
]);

/** Keeps the last of the items that are the same, at the position of the first. */
export function removeDuplicates(service: Node): Node {
  const unique = (node: Node, key: string): Node => {
    const identify = IDENTITIES.get(key);
    if (identify === undefined || !isList(node)) return node;
    return { ...node, value: [...new Map(itemsOf(node).map((item) => [identify(item), item])).values()] };
  };
  return mapChildren(service, (field, key) =>
    key === 'networks' ? mapChildren(field, (attachment) => mapChildren(attachment, unique)) : unique(field, key),
  );
}
