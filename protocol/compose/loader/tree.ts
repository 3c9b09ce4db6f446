import type { SourceLocation } from '../../schemas/stacks/stack-document.ts';

export type Scalar = string | number | boolean | null;

/** A value of a Compose file, with the place where it was written. Nodes are shared, so they are never modified. */
export interface Node {
  readonly value: Scalar | Node[] | Map<string, Node>;
  readonly at: SourceLocation;
  readonly tag?: '!reset' | '!override' | undefined;
  /** The text of a number, where it differs from `String(value)`. */
  readonly text?: string;
  /** True for a path that was relative before it was resolved. */
  readonly isRelative?: boolean;
  /** True if an empty or false value only matters for merging, and is left out of the model. */
  readonly isOmittedIfEmpty?: boolean;
}

type Fields = Readonly<Record<string, Node | Scalar | undefined>>;

export const isMapping = (node: Node | undefined): boolean => node?.value instanceof Map;
export const isList = (node: Node | undefined): boolean => Array.isArray(node?.value);
export const entriesOf = (node: Node | undefined): [string, Node][] =>
  node?.value instanceof Map ? [...node.value] : [];
export const itemsOf = (node: Node | undefined): readonly Node[] => (Array.isArray(node?.value) ? node.value : []);

/** Returns a string, number or boolean as text, and an empty string for anything else. */
export const textOf = (node: Node | undefined): string =>
  node === undefined || typeof node.value === 'object' ? '' : (node.text ?? String(node.value));

/** Follows keys through nested mappings. */
export const child = (node: Node | undefined, ...keys: string[]): Node | undefined =>
  keys.reduce((parent, key) => (parent?.value instanceof Map ? parent.value.get(key) : undefined), node);

/** Returns a mapping with the node's fields, if it has any, and the given ones. `undefined` removes a field. */
export function withFields(node: Node, fields: Fields): Node {
  const value = new Map(entriesOf(node));
  for (const [key, field] of Object.entries(fields)) {
    if (field === undefined) value.delete(key);
    else value.set(key, typeof field === 'object' && field !== null ? field : { at: node.at, value: field });
  }
  return { ...node, value };
}

/** Sets the fields that are missing, null or an empty string. */
export const withDefaults = (node: Node, fields: Fields): Node =>
  withFields(
    node,
    Object.fromEntries(Object.entries(fields).filter(([key]) => (child(node, key)?.value ?? '') === '')),
  );

/** Replaces each child of a mapping or list. `undefined` removes the child. */
export function mapChildren(node: Node, change: (child: Node, key: string) => Node | undefined): Node {
  if (isList(node)) return { ...node, value: itemsOf(node).flatMap((item) => change(item, '') ?? []) };
  if (!isMapping(node)) return node;
  const value = new Map<string, Node>();
  for (const [key, field] of entriesOf(node)) {
    const changed = change(field, key);
    if (changed !== undefined) value.set(key, changed);
  }
  return { ...node, value };
}

/** Replaces a field, if it exists. */
export const update = (node: Node, key: string, change: (field: Node) => Node): Node =>
  mapChildren(node, (field, name) => (name === key ? change(field) : field));
