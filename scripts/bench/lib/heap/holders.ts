import { readFileSync } from 'node:fs';

/** V8's `.heapsnapshot`: nodes and edges are rows of numbers in one array each, and the edges of a node follow those of the one before. */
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
  /** `name` is that of a property or variable; entries of collections and V8's own references have none. */
  readonly holds: readonly { readonly to: number; readonly name: string | undefined }[];
}

const COLLECTIONS = /^(Safe)?(Map|Set|WeakMap|Array)$/;
const CODE = 'compiled code';
const REST = 'in no collection';

/**
 * What lives in a heap, by the last collection on the shortest way to it: whatever grows without end is in one. A collection is called
 * by the last two names on that way, such as `catalog.records`. Bytes, those of buffers included.
 */
export function bytesByHolder(path: string): ReadonlyMap<string, number> {
  const nodes = nodesOf(JSON.parse(readFileSync(path, 'utf8')) as Snapshot);
  const bytes = new Map<string, number>();
  // The first node is the root. A map is walked in the order of its entries, also of those added meanwhile: breadth first.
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
