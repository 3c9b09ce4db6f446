import { limits } from '../../../../../protocol/limits.ts';
import { HLC_TIME_LENGTH, hlcAuthor, hlcMs } from './hlc.ts';
import type { CatalogRecord, Hlc } from './record.ts';

/**
 * A tombstone's timestamp and ancestors, separated by spaces. Authors are replaced by an index, such as `#3`. `writtenAtMs` follows
 * after an `@`, if it is set.
 */
export type PackedStamps = string & { readonly __brand: 'PackedStamps' };

/** Returns the time of the deletion, in milliseconds since the Unix epoch. */
export function packedMs(packed: PackedStamps): number {
  const at = packed.lastIndexOf('@');
  return at < 0 ? hlcMs(packed as string as Hlc) : Number(packed.slice(at + 1));
}

/** Limits the author table, which never shrinks. Further authors are stored in full. */
const NUMBERED_MAX = 4 * limits.members;

/** Packs a tombstone, without its key, into one string. That takes about 60 bytes of memory instead of 400. */
export class TombstonePacker {
  readonly #authors: string[] = [];
  readonly #numbers = new Map<string, number>();

  pack({ hlc, ancestors, writtenAtMs }: CatalogRecord): PackedStamps {
    const stamps = [hlc, ...ancestors].map((stamp) => this.#shorten(stamp)).join(' ');
    return (writtenAtMs === undefined ? stamps : [stamps, writtenAtMs].join('@')) as PackedStamps;
  }

  unpack(key: string, packed: PackedStamps): CatalogRecord {
    const [stamps = '', writtenAt] = packed.split('@');
    const [hlc, ...ancestors] = stamps.split(' ').map((short) => this.#lengthen(short)) as [Hlc, ...Hlc[]];
    const tombstone = { key, hlc, author: hlcAuthor(hlc), deleted: true, value: '', ancestors };
    return writtenAt === undefined ? tombstone : { ...tombstone, writtenAtMs: Number(writtenAt) };
  }

  #shorten(stamp: Hlc): string {
    const author = hlcAuthor(stamp);
    if (!this.#numbers.has(author)) {
      if (this.#authors.length >= NUMBERED_MAX) return stamp;
      this.#numbers.set(author, this.#authors.push(author) - 1);
    }
    // `join` copies. A concatenation would refer to the whole timestamp, and keep it in memory.
    return [stamp.slice(0, HLC_TIME_LENGTH), this.#numbers.get(author)].join('#');
  }

  #lengthen(short: string): string {
    if (short[HLC_TIME_LENGTH] !== '#') return short;
    return short.slice(0, HLC_TIME_LENGTH) + this.#authors[Number(short.slice(HLC_TIME_LENGTH + 1))];
  }
}
