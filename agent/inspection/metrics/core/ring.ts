/**
 * The layout of a history file: one ring of fixed-size slots for each resolution. The time of a point decides its position.
 * A slot holds the number of its step since the epoch (4 bytes), the value, and a checksum of both (4 bytes).
 */

export interface Tier {
  readonly stepMs: number;
  readonly points: number;
}

/** Says what one kind of file stores. */
export interface RingFormat<T> {
  /** The extension of its files. A new layout needs a new one. */
  readonly extension: string;
  readonly tiers: readonly Tier[];
  readonly valueBytes: number;
  encode(value: T, into: DataView): void;
  decode(from: DataView): T;
  /** Combines two values of one step, or of adjacent steps. */
  merge(a: T, b: T): T;
}

const slotBytesOf = ({ valueBytes }: Pick<RingFormat<unknown>, 'valueBytes'>): number => valueBytes + 8;

/** FNV-1a. It is not 0 for an empty slot. */
function checksumOf(slot: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < slot.length - 4; index++) hash = Math.imul(hash ^ (slot[index] ?? 0), 0x01000193);
  return hash >>> 0;
}

/** The adjacent slots of one ring that include some steps. Load `bytes` from `offset` of the file before you use it. */
export class RingSection<T> {
  readonly offset: number;
  readonly bytes: Uint8Array;
  /** How many slots `get` has found damaged. */
  damagedSlots = 0;
  readonly #format: RingFormat<T>;
  readonly #points: number;
  readonly #first: number;

  /** @param steps at least one number of a step since the epoch */
  constructor(format: RingFormat<T>, tier: Tier, steps: readonly number[]) {
    const positions = steps.map((step) => step % tier.points);
    const before = format.tiers.slice(0, format.tiers.indexOf(tier)).reduce((sum, { points }) => sum + points, 0);
    this.#format = format;
    this.#points = tier.points;
    this.#first = Math.min(...positions);
    this.offset = (before + this.#first) * slotBytesOf(format);
    this.bytes = new Uint8Array((Math.max(...positions) - this.#first + 1) * slotBytesOf(format));
  }

  /** Returns undefined if the slot is empty or damaged, or holds another time. */
  get(step: number): T | undefined {
    const { slot, view, value } = this.#slotOf(step);
    const stored = view.getUint32(0);
    const checksum = view.getUint32(slot.length - 4);
    if (stored === 0 && checksum === 0) return undefined;
    if (checksum === checksumOf(slot)) return stored === step ? this.#format.decode(value) : undefined;
    this.damagedSlots += 1;
    return undefined;
  }

  set(step: number, content: T): void {
    const { slot, view, value } = this.#slotOf(step);
    slot.fill(0);
    view.setUint32(0, step);
    this.#format.encode(content, value);
    view.setUint32(slot.length - 4, checksumOf(slot));
  }

  #slotOf(step: number) {
    const size = slotBytesOf(this.#format);
    const start = ((step % this.#points) - this.#first) * size;
    return {
      slot: this.bytes.subarray(start, start + size),
      view: new DataView(this.bytes.buffer, start, size),
      value: new DataView(this.bytes.buffer, start + 4, size - 8),
    };
  }
}
