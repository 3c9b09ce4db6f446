import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { HLC_TIME_LENGTH, hlcMs } from './hlc.ts';
import type { CatalogRecord, Hlc } from './record.ts';

/** The stamp of a tombstone and those of its ancestors, with spaces between them and `#3` for the fourth author that was met. */
export type PackedStamps = string & { readonly __brand: 'PackedStamps' };

/** When the tombstone was made, in milliseconds since the Unix epoch. */
export const packedMs = (packed: PackedStamps): number => hlcMs(packed as string as Hlc);

/** Members come and go, and their numbers stay. Further authors are written out. */
const NUMBERED_MAX = 4 * limits.members;

/** Makes one short string of what a tombstone says beside its key: some 60 bytes in place of 400 in objects and strings. */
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
    return `${stamp.slice(0, HLC_TIME_LENGTH)}#${this.#numbers.get(author)}`;
  }

  #lengthen(short: string): string {
    if (short[HLC_TIME_LENGTH] !== '#') return short;
    return short.slice(0, HLC_TIME_LENGTH) + this.#authors[Number(short.slice(HLC_TIME_LENGTH + 1))];
  }
}
