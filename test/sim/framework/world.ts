import type { Context } from '../../../agent/lib/core/context.ts';
import { DueQueue } from '../../../agent/lib/due-queue.ts';
import { Network, type NetworkOptions } from './network.ts';
import { forkRng, makeRng, type Rng } from './rng.ts';
import { Trace } from './trace.ts';

/** One simulated agent: a pure core plus the code that executes its effects. */
export interface Process<Message> {
  tick(context: Context): void;
  receive(from: string, message: Message, context: Context): void;
}

export interface WorldOptions {
  readonly seed: number;
  readonly network: NetworkOptions;
  /** Interval between a member's ticks. */
  readonly tickMs: number;
  /** Maximum error of a member's wall clock, in either direction. */
  readonly clockSkewMsMax: number;
}

interface Place<Message> {
  readonly id: string;
  readonly rng: Rng;
  /** The error of its wall clock. */
  skewMs: number;
  process: Process<Message> | undefined;
  /** Incremented on every start and crash, so that ticks scheduled for an earlier process are ignored. */
  life: number;
  /** The event loop is blocked until this time. */
  stalledUntilMs: number;
}

/** Start of the virtual wall clock. Milliseconds since the Unix epoch. */
const EPOCH_MS = Date.UTC(2026, 0, 1);

/** A deterministic simulation of members on a virtual clock and network. */
export class World<Message> {
  readonly network: Network;
  readonly rng: Rng;
  readonly trace = new Trace();
  /** Called after every event that reached a member. */
  onEvent: (id: string) => void = () => {};
  /** Called for every packet that is sent, even if it is then lost. */
  onSend: (from: string, to: string, message: Message) => void = () => {};
  readonly #options: WorldOptions;
  readonly #queue = new DueQueue<() => void>();
  readonly #places = new Map<string, Place<Message>>();
  #nowMs = 0;

  constructor(options: WorldOptions) {
    this.#options = options;
    this.rng = makeRng(options.seed);
    this.network = new Network(options.network, forkRng(this.rng));
  }

  /** Milliseconds since the start of the simulation. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** Starts a member for the first time, or again after a crash; its skew and random stream stay the same. */
  start(id: string, boot: (context: Context) => Process<Message>): void {
    const place = this.#places.get(id) ?? this.#newPlace(id);
    place.life += 1;
    place.stalledUntilMs = 0;
    place.process = boot(this.contextOf(id));
    this.note(() => `${id} starts`);
    this.#scheduleTick(place, place.life, this.#nowMs + place.rng() * this.#options.tickMs);
  }

  /** Kills a member instantly, like `kill -9`. The caller is responsible for any state that should survive on disk. */
  crash(id: string): void {
    const place = this.#places.get(id);
    if (place === undefined) return;
    place.life += 1;
    place.process = undefined;
    this.note(() => `${id} crashes`);
  }

  /** Blocks the member's event loop. Its ticks and messages are delayed. */
  stall(id: string, forMs: number): void {
    const place = this.#places.get(id);
    if (place !== undefined) place.stalledUntilMs = this.#nowMs + forMs;
    this.note(() => `${id} stalls for ${forMs} ms`);
  }

  /** Moves the member's wall clock by `byMs`. */
  setClock(id: string, byMs: number): void {
    const place = this.#places.get(id);
    if (place !== undefined) place.skewMs += byMs;
    this.note(() => `${id} has its clock set by ${byMs} ms`);
  }

  isUp(id: string): boolean {
    return this.#places.get(id)?.process !== undefined;
  }

  send(from: string, to: string, message: Message): void {
    this.onSend(from, to, message);
    for (const delayMs of this.network.route(from, to, this.#nowMs)) {
      this.#queue.push(this.#nowMs + delayMs, () => this.#deliver(from, to, message));
    }
  }

  /** Schedules an action that does not belong to any member. */
  after(delayMs: number, action: () => void): void {
    this.#queue.push(this.#nowMs + delayMs, action);
  }

  /** Advances virtual time. */
  run(forMs: number): void {
    const endMs = this.#nowMs + forMs;
    while ((this.#queue.nextAtMs ?? Number.POSITIVE_INFINITY) <= endMs) {
      const next = this.#queue.pop();
      if (next === undefined) break;
      this.#nowMs = next.atMs;
      next.item();
    }
    this.#nowMs = endMs;
  }

  /** Advances time until the condition holds. Returns the elapsed time, or undefined if `atMostMs` passed first. */
  runUntil(condition: () => boolean, atMostMs: number, stepMs = 50): number | undefined {
    const startMs = this.#nowMs;
    while (!condition()) {
      if (this.#nowMs - startMs >= atMostMs) return undefined;
      this.run(stepMs);
    }
    return this.#nowMs - startMs;
  }

  /** Returns the context for a member's core: its own skewed clock and its own random generator. */
  contextOf(id: string): Context {
    const place = this.#places.get(id);
    if (place === undefined) throw new Error(`no member ${id}`);
    return { nowMs: EPOCH_MS + this.#nowMs + place.skewMs, rng: place.rng };
  }

  note(line: () => string): void {
    const atMs = this.#nowMs;
    this.trace.add(() => `${atMs.toFixed(1)} ${line()}`);
  }

  #newPlace(id: string): Place<Message> {
    const skewMs = (2 * this.rng() - 1) * this.#options.clockSkewMsMax;
    const place = { id, rng: forkRng(this.rng), skewMs, process: undefined, life: 0, stalledUntilMs: 0 };
    this.#places.set(id, place);
    return place;
  }

  #scheduleTick(place: Place<Message>, life: number, atMs: number): void {
    this.#queue.push(atMs, () => {
      if (place.life !== life || place.process === undefined) return;
      if (place.stalledUntilMs > this.#nowMs) {
        this.#scheduleTick(place, life, place.stalledUntilMs);
        return;
      }
      place.process.tick(this.contextOf(place.id));
      this.onEvent(place.id);
      this.#scheduleTick(place, life, this.#nowMs + this.#options.tickMs);
    });
  }

  #deliver(from: string, to: string, message: Message): void {
    const place = this.#places.get(to);
    if (place?.process === undefined) return;
    if (place.stalledUntilMs > this.#nowMs) {
      this.#queue.push(place.stalledUntilMs, () => this.#deliver(from, to, message));
      return;
    }
    this.note(() => `${from} -> ${to} ${JSON.stringify(message).slice(0, 200)}`);
    place.process.receive(from, message, this.contextOf(to));
    this.onEvent(to);
  }
}
