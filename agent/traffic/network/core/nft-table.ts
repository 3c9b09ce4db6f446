import { emptyHash, type Hash64, hash64, toHex, xor64 } from '../../../foundation/lib/core/hash.ts';
import { MultiMap } from '../../../foundation/lib/core/multi-map.ts';
import { replaceTable } from './nft-syntax.ts';

/** Something in a table that can be added and deleted by itself. */
export interface NftObject {
  readonly kind: 'set' | 'map' | 'chain' | 'element';
  /** For an element, the name of its set or map. */
  readonly name: string;
  readonly key?: string;
  /** The type of a set or map, which must never change, the lines of a chain, or the value of a map's element. */
  readonly content: string;
}

/** Creates a chain. The first line of a base chain is its type, which must never change. */
export const chain = (name: string, rules: readonly string[]): NftObject => ({
  kind: 'chain',
  name,
  content: rules.join('\n'),
});

export const element = (name: string, key: string, content = ''): NftObject => ({
  kind: 'element',
  name,
  key,
  content,
});

/** Creates a set or a map, with some of its elements. */
export const set = (name: string, type: string, keys: readonly string[] = []): NftObject[] => [
  { kind: type.includes(':') ? 'map' : 'set', name, content: type },
  ...keys.map((key) => element(name, key)),
];

/** Writes a hash as the only element of the set `stamp`, which shows what the kernel has loaded. */
export const stampOf = (hash: Hash64): string => toHex(hash).replace(/(.{8})(.{8})/, '0x$1 . 0x$2');

/** Renders the commands that replace a table by one that has only its stamp. */
export const stampedTable = (table: string, stamp: string): string =>
  `${replaceTable(table, '')}\nadd set ${table} stamp { type mark . mark; }\nadd element ${table} stamp { ${stamp} }`;

/** Renders the commands that end an update. They fail, and the whole update with them, on any other table than the one that it was made for. */
export const restamp = (table: string, before: string, after: string): string =>
  `delete element ${table} stamp { ${before} }\nadd element ${table} stamp { ${after} }\n`;

const idOf = ({ kind, name, key = '' }: NftObject): string => `${kind} ${name} ${key}`;

/**
 * The content of an nftables table, which many owners contribute to. An object exists while any owner has it. If they disagree about it,
 * the content that sorts first wins, so the table never depends on the order of changes.
 */
export class NftTable {
  readonly #table: string;
  readonly #byOwner = new Map<string, readonly NftObject[]>();
  readonly #byId = new MultiMap<string, NftObject>();
  #hash = emptyHash;

  /** @param table its family and name */
  constructor(table: string) {
    this.#table = table;
  }

  /** A hash of all objects. */
  get hash(): Hash64 {
    return this.#hash;
  }

  hasChain(name: string): boolean {
    return this.#byId.get(idOf(chain(name, []))).length > 0;
  }

  /** Checks whether each chain, set and map has the right size in the output of `nft list table`. nft rewords rules, so their text differs. */
  hasSizeOf(listing: string): boolean {
    const missing = new Map<string, number>();
    for (const { kind, name, content } of this.#objects()) {
      const size = kind === 'chain' ? content.split('\n').length : Number(kind === 'element');
      missing.set(name, (missing.get(name) ?? 0) + size);
    }
    for (const [, kind, name = '', body = ''] of listing.matchAll(/^\t(\w+) (\S+) \{(.*?)^\t\}/gms)) {
      const items = kind === 'chain' ? body.match(/^\t\t\w/gm) : /elements = \{[^}]*/.exec(body)?.[0].split(',');
      if (missing.has(name)) missing.set(name, (missing.get(name) ?? 0) - (items?.length ?? 0));
    }
    return missing.values().every((count) => count === 0);
  }

  /** Returns the commands that fill an empty table. */
  render(): string[] {
    return this.#commands([], this.#objects());
  }

  /** Replaces the objects of some owners. Returns the commands that do the same in the kernel, in one transaction. */
  replace(owners: ReadonlyMap<string, readonly NftObject[]>): string[] {
    const before = new Map<string, NftObject | undefined>();
    const touch = (object: NftObject): string => {
      const id = idOf(object);
      if (!before.has(id)) before.set(id, this.#winnerOf(id));
      return id;
    };
    for (const [owner, objects] of owners) {
      for (const object of this.#byOwner.get(owner) ?? []) this.#byId.delete(touch(object), object);
      for (const object of objects) this.#byId.add(touch(object), object);
      if (objects.length === 0) this.#byOwner.delete(owner);
      else this.#byOwner.set(owner, objects);
    }
    const changed = [...before].filter(([id, old]) => old?.content !== this.#winnerOf(id)?.content);
    const removed = changed.flatMap(([, old]) => old ?? []);
    const added = changed.flatMap(([id]) => this.#winnerOf(id) ?? []);
    for (const each of [...removed, ...added]) this.#hash = xor64(this.#hash, hash64(`${idOf(each)} ${each.content}`));
    return this.#commands(removed, added);
  }

  #objects(): NftObject[] {
    return this.#byId.keys().flatMap((id) => this.#winnerOf(id) ?? []);
  }

  #winnerOf(id: string): NftObject | undefined {
    const rivals = this.#byId.get(id);
    return rivals[0] && rivals.reduce((best, each) => (each.content < best.content ? each : best));
  }

  /** The kernel refuses to refer to what does not exist yet, and to delete what is still referred to. */
  #commands(removed: readonly NftObject[], added: readonly NftObject[]): string[] {
    const table = this.#table;
    const elements = (verb: 'add' | 'delete', objects: readonly NftObject[]) =>
      [
        ...Map.groupBy(
          objects.filter(({ kind }) => kind === 'element'),
          ({ name }) => name,
        ),
      ].map(([name, list]) => {
        const items = list.map(({ key, content }) => (verb === 'add' && content !== '' ? `${key} : ${content}` : key));
        return `${verb} element ${table} ${name} { ${items.join(', ')} }`;
      });
    const flushed = new Set(removed.flatMap(({ kind, name }) => (kind === 'chain' ? name : [])));
    const declarations: string[] = [];
    const rules: string[] = [];
    for (const { kind, name, content } of added) {
      if (kind === 'set' || kind === 'map') declarations.push(`add ${kind} ${table} ${name} { type ${content}; }`);
      if (kind !== 'chain') continue;
      const lines = content.split('\n');
      const hook = content.startsWith('type ') ? ` { ${lines.shift()} }` : '';
      if (!flushed.has(name)) declarations.push(`add chain ${table} ${name}${hook}`);
      for (const line of lines) rules.push(`add rule ${table} ${name} ${line}`);
    }
    const gone = removed.filter((each) => each.kind !== 'element' && this.#winnerOf(idOf(each)) === undefined);
    return [
      ...[...flushed].map((name) => `flush chain ${table} ${name}`),
      ...elements('delete', removed),
      ...declarations,
      ...rules,
      ...elements('add', added),
      ...gone.map(({ kind, name }) => `delete ${kind} ${table} ${name}`),
    ];
  }
}
