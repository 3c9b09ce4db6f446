import { readFileSync } from 'node:fs';

/** V8's `.heapsnapshot` format. Nodes and edges are flat arrays of numeric rows, and the edges are in the order of their nodes. */
interface Snapshot {
  readonly snapshot: {
    readonly meta: {
      readonly node_fields: readonly string[];
      readonly node_types: readonly [readonly string[]];
      readonly edge_fields: readonly string[];
      readonly edge_types: readonly [readonly string[]];
    };
  };
  readonly nodes: readonly number[];
  readonly edges: readonly number[];
  readonly strings: readonly string[];
}

interface HeapNode {
  readonly isCode: boolean;
  readonly isCollection: boolean;
  readonly bytes: number;
  /** `name` is a property or variable name. Collection entries and V8's internal references have none. */
  readonly holds: readonly { readonly to: number; readonly name: string | undefined }[];
}

const COLLECTIONS = /^(Safe)?(Map|Set|WeakMap|Array)$/;
const CODE = 'compiled code';
const REST = 'in no collection';

/**
 * Groups the bytes of a heap, including buffers, by holder: the last collection on the shortest path from the root. Anything that
 * grows without limit is in a collection. A holder is named after the last two names on that path, such as `catalog.records`.
 */
export function bytesByHolder(path: string): ReadonlyMap<string, number> {
  const nodes = nodesOf(JSON.parse(readFileSync(path, 'utf8')) as Snapshot);
  const bytes = new Map<string, number>();
  // Node 0 is the root. Iterating a Map also visits entries added during the loop, which makes this a breadth-first search.
  const reached = new Map([[0, { names: [] as readonly string[], holder: REST }]]);
  for (const [index, way] of reached) {
    const node = nodes[index];
    if (node === undefined) throw new Error(`${path} refers to a node that it does not have`);
    const holder = node.isCollection ? way.names.join('.') : way.holder;
    const payer = node.isCode ? CODE : holder;
    bytes.set(payer, (bytes.get(payer) ?? 0) + node.bytes);
    for (const { to, name } of node.holds) {
      if (!reached.has(to)) reached.set(to, { names: name ? [...way.names.slice(-1), name] : way.names, holder });
    }
  }
  return bytes;
}

function nodesOf({ snapshot: { meta }, nodes, edges, strings }: Snapshot): readonly HeapNode[] {
  const rows = (numbers: readonly number[], fields: readonly string[]) => (row: number, field: string) =>
    numbers[row * fields.length + fields.indexOf(field)] ?? 0;
  const [ofNode, ofEdge] = [rows(nodes, meta.node_fields), rows(edges, meta.edge_fields)];
  const strongEdge = (edge: number) => {
    const type = meta.edge_types[0][ofEdge(edge, 'type')];
    const name = type === 'property' || type === 'context' ? strings[ofEdge(edge, 'name_or_index')] : undefined;
    return type === 'weak' ? [] : { to: ofEdge(edge, 'to_node') / meta.node_fields.length, name };
  };
  let nextEdge = 0;
  return Array.from({ length: nodes.length / meta.node_fields.length }, (_, node) => {
    const type = meta.node_types[0][ofNode(node, 'type')];
    return {
      isCode: type === 'code',
      isCollection: type === 'object' && COLLECTIONS.test(strings[ofNode(node, 'name')] ?? ''),
      bytes: ofNode(node, 'self_size'),
      holds: Array.from({ length: ofNode(node, 'edge_count') }, () => nextEdge++).flatMap(strongEdge),
    };
  });
}
