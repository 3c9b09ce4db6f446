import { dropOldest } from '../../foundation/lib/core/drop-oldest.ts';
import type { Folder } from '../../foundation/lib/folder.ts';
import { KeyedQueue } from '../../foundation/lib/keyed-queue.ts';
import { boundsOf, type Range } from './core/range.ts';
import { type RingFormat, RingSection, type Tier } from './core/ring.ts';

/** The points of each ring that wait in memory while the disk fails. For steps of 5 minutes, this is ten hours. */
const UNWRITTEN_POINTS_MAX = 120;
const WAITING_MAX = 1_024;

interface Unwritten<T> {
  readonly value: T;
  /** Whether the value includes what the file has for its step. A write that has failed halfway can then be repeated. */
  readonly isMerged: boolean;
}

/** One history file. Only the points since the last write are in memory. */
export class RingFile<T> {
  readonly #folder: Folder;
  readonly #name: string;
  readonly #format: RingFormat<T>;
  readonly #onDamage: () => void;
  readonly #rings: readonly { readonly tier: Tier; readonly unwritten: Map<number, Unwritten<T>> }[];
  /** A read during a write would see points twice, or not at all. */
  readonly #queue = new KeyedQueue(WAITING_MAX);

  constructor(folder: Folder, name: string, format: RingFormat<T>, onDamage: () => void) {
    this.#folder = folder;
    this.#name = name;
    this.#format = format;
    this.#onDamage = onDamage;
    this.#rings = format.tiers.map((tier) => ({ tier, unwritten: new Map() }));
  }

  add(atMs: number, value: T): void {
    for (const { tier, unwritten } of this.#rings) {
      const step = Math.floor(atMs / tier.stepMs);
      const known = unwritten.get(step);
      unwritten.set(step, { value: this.#merge(known?.value, value), isMerged: known?.isMerged ?? false });
      dropOldest(unwritten, UNWRITTEN_POINTS_MAX);
    }
  }

  /** Writes the new points. @throws ShoalError not-stored. The next call then tries them again. */
  flush(): Promise<void> {
    return this.#queue.run(this.#name, async () => {
      for (const { tier, unwritten } of this.#rings) {
        if (unwritten.size === 0) continue;
        const steps = [...unwritten.keys()];
        const section = await this.#load(tier, steps);
        const written = steps.map((step) => {
          const value = this.#valueAt(step, section, unwritten);
          if (value === undefined) return undefined;
          section.set(step, value);
          return unwritten.set(step, { value, isMerged: true }).get(step);
        });
        await this.#folder.write(this.#name, section.offset, section.bytes);
        for (const [index, step] of steps.entries()) if (unwritten.get(step) === written[index]) unwritten.delete(step);
      }
    });
  }

  /** Returns the points of a range by their time, oldest first. A damaged point is left out. @throws ShoalError not-stored */
  read(range: Range): Promise<Map<number, T>> {
    return this.#queue.run(this.#name, async () => {
      const points = new Map<number, T>();
      const ring = this.#rings.findLast(({ tier }) => tier.stepMs <= range.stepMs);
      if (ring === undefined || range.sinceMs >= range.untilMs) return points;
      const { tier, unwritten } = ring;
      const { sinceMs, untilMs } = boundsOf(range);
      const steps = Array.from({ length: (untilMs - sinceMs) / tier.stepMs }, (_, at) => sinceMs / tier.stepMs + at);
      const section = await this.#load(tier, steps);
      for (const step of steps) {
        const value = this.#valueAt(step, section, unwritten);
        const atMs = step * tier.stepMs - ((step * tier.stepMs) % range.stepMs);
        if (value !== undefined) points.set(atMs, this.#merge(points.get(atMs), value));
      }
      if (section.damagedSlots > 0) this.#onDamage();
      return points;
    });
  }

  async #load(tier: Tier, steps: readonly number[]): Promise<RingSection<T>> {
    const section = new RingSection(this.#format, tier, steps);
    section.bytes.set(await this.#folder.read(this.#name, section.offset, section.bytes.length));
    return section;
  }

  #valueAt(step: number, section: RingSection<T>, unwritten: ReadonlyMap<number, Unwritten<T>>): T | undefined {
    const recent = unwritten.get(step);
    if (recent === undefined) return section.get(step);
    return recent.isMerged ? recent.value : this.#merge(section.get(step), recent.value);
  }

  #merge(a: T | undefined, b: T): T {
    return a === undefined ? b : this.#format.merge(a, b);
  }
}
