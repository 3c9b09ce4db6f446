import type { HostId } from '../../../../../protocol/ids.ts';
import { limits } from '../../../../../protocol/limits.ts';
import { HLC_TIME_LENGTH, hlcMs } from './hlc.ts';
import type { CatalogRecord, Hlc } from './record.ts';

/** A tombstone's timestamp and ancestors, separated by spaces. Authors are replaced by an index, such as `#3`. */
export type PackedStamps = string & { readonly __brand: 'PackedStamps' };

/** Returns the time of the deletion, in milliseconds since the Unix epoch. */
export const packedMs = (packed: PackedStamps): number => hlcMs(packed as string as Hlc);

/** Limits the author table, which never shrinks. Further authors are stored in full. */
const NUMBERED_MAX = 4 * limits.members;

/** Packs a tombstone, without its key, into one string. That takes about 60 bytes of memory instead of 400. */
export class TombstonePacker {
  readonly #authors: string[] = [];
  readonly #numbers = new Map<string, number>();

  pack({ hlc, ancestors }: CatalogRecord): PackedStamps {
    return [hlc, ...ancestors].map((stamp) => this.#shorten(stamp)).join(' ') as PackedStamps;
  }

  unpack(key: string, packed: PackedStamps): CatalogRecord {
    const [hlc, ...ancestors] = packed.split(' ').map((short) => this.#lengthen(short)) as [Hlc, ...Hlc[]];
    return { key, hlc, author: hlc.slice(HLC_TIME_LENGTH) as HostId, deleted: true, value: '', ancestors };
  }

  #shorten(stamp: Hlc): string {
    const author = stamp.slice(HLC_TIME_LENGTH);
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
