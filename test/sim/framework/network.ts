import { exponential, type Rng } from './rng.ts';

export interface NetworkOptions {
  /** Minimum one-way delay of every packet. */
  readonly delayMinMs: number;
  /** Mean of an additional, exponentially distributed delay. Any value above 0 reorders packets. */
  readonly delayMeanMs: number;
  readonly lossProbability: number;
  /** Probability that a packet is delivered a second time. */
  readonly duplicateProbability: number;
}

/** A healthy local network. */
export const calmNetwork: NetworkOptions = {
  delayMinMs: 1,
  delayMeanMs: 4,
  lossProbability: 0,
  duplicateProbability: 0,
};

/** A network that loses a quarter of the packets, duplicates some and reorders most. */
export const roughNetwork: NetworkOptions = {
  delayMinMs: 1,
  delayMeanMs: 30,
  lossProbability: 0.25,
  duplicateProbability: 0.05,
};

const direction = (from: string, to: string): string => `${from}>${to}`;

/** Decides whether and when each packet arrives. Faults stay in effect until `heal` is called. */
export class Network {
  options: NetworkOptions;
  readonly #rng: Rng;
  readonly #cut = new Set<string>();
  readonly #clogged = new Map<string, number>();
  #side: ReadonlyMap<string, number> | undefined;
  #isOneWay = false;

  constructor(options: NetworkOptions, rng: Rng) {
    this.options = options;
    this.#rng = rng;
  }

  /** Returns the delay of each delivered copy of a packet, in milliseconds. The list is empty if the packet is lost. */
  route(from: string, to: string, nowMs: number): readonly number[] {
    if (!this.canReach(from, to)) return [];
    if (this.#rng() < this.options.lossProbability) return [];
    const clogMs = Math.max(0, (this.#clogged.get(direction(from, to)) ?? 0) - nowMs);
    const delays = [clogMs + this.#delayMs()];
    if (this.#rng() < this.options.duplicateProbability) delays.push(clogMs + 2 * this.#delayMs());
    return delays;
  }

  /** Returns false if a cut or a partition blocks this direction. */
  canReach(from: string, to: string): boolean {
    if (this.#cut.has(direction(from, to))) return false;
    if (this.#side === undefined) return true;
    const fromSide = this.#side.get(from) ?? 0;
    const toSide = this.#side.get(to) ?? 0;
    return this.#isOneWay ? fromSide <= toSide : fromSide === toSide;
  }

  /** Blocks traffic between groups. With `isOneWay`, earlier groups can still send to later ones. */
  partition(groups: readonly (readonly string[])[], isOneWay = false): void {
    this.#side = new Map(groups.flatMap((group, side) => group.map((id) => [id, side] as const)));
    this.#isOneWay = isOneWay;
  }

  /** Cuts one direction of one pair. */
  cut(from: string, to: string): void {
    this.#cut.add(direction(from, to));
  }

  /** Delays all packets in one direction of one pair until `untilMs`. */
  clog(from: string, to: string, untilMs: number): void {
    this.#clogged.set(direction(from, to), untilMs);
  }

  /** Ends partitions, cuts and clogs. */
  heal(): void {
    this.#side = undefined;
    this.#cut.clear();
    this.#clogged.clear();
  }

  #delayMs(): number {
    return this.options.delayMinMs + exponential(this.#rng, this.options.delayMeanMs);
  }
}
