import type { Context } from '../../../agent/foundation/lib/core/context.ts';
import { DueQueue } from '../../../agent/foundation/lib/due-queue.ts';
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

interface Slot<Message> {
  readonly id: string;
  readonly rng: Rng;
  /** The error of its wall clock. */
  skewMs: number;
  process: Process<Message> | undefined;
  /** Incremented on every start and crash, so that ticks scheduled for an earlier process are ignored. */
  generation: number;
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
  readonly #slots = new Map<string, Slot<Message>>();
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
    const slot = this.#slots.get(id) ?? this.#newSlot(id);
    slot.generation += 1;
    slot.stalledUntilMs = 0;
    slot.process = boot(this.contextOf(id));
    this.note(() => `${id} starts`);
    this.#scheduleTick(slot, slot.generation, this.#nowMs + slot.rng() * this.#options.tickMs);
  }

  /** Kills a member instantly, like `kill -9`. The caller is responsible for any state that should survive on disk. */
  crash(id: string): void {
    const slot = this.#slots.get(id);
    if (slot === undefined) return;
    slot.generation += 1;
    slot.process = undefined;
    this.note(() => `${id} crashes`);
  }

  /** Blocks the member's event loop. Its ticks and messages are delayed. */
  stall(id: string, forMs: number): void {
    const slot = this.#slots.get(id);
    if (slot !== undefined) slot.stalledUntilMs = this.#nowMs + forMs;
    this.note(() => `${id} stalls for ${forMs} ms`);
  }

  /** Moves the member's wall clock by `byMs`. */
  setClock(id: string, byMs: number): void {
    const slot = this.#slots.get(id);
    if (slot !== undefined) slot.skewMs += byMs;
    this.note(() => `${id} has its clock set by ${byMs} ms`);
  }

  isUp(id: string): boolean {
    return this.#slots.get(id)?.process !== undefined;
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
    const slot = this.#slots.get(id);
    if (slot === undefined) throw new Error(`no member ${id}`);
    return { nowMs: EPOCH_MS + this.#nowMs + slot.skewMs, rng: slot.rng };
  }

  note(line: () => string): void {
    const atMs = this.#nowMs;
    this.trace.add(() => `${atMs.toFixed(1)} ${line()}`);
  }

  #newSlot(id: string): Slot<Message> {
    const skewMs = (2 * this.rng() - 1) * this.#options.clockSkewMsMax;
    const slot = { id, rng: forkRng(this.rng), skewMs, process: undefined, generation: 0, stalledUntilMs: 0 };
    this.#slots.set(id, slot);
    return slot;
  }

  #scheduleTick(slot: Slot<Message>, generation: number, atMs: number): void {
    this.#queue.push(atMs, () => {
      if (slot.generation !== generation || slot.process === undefined) return;
      if (slot.stalledUntilMs > this.#nowMs) {
        this.#scheduleTick(slot, generation, slot.stalledUntilMs);
        return;
      }
      slot.process.tick(this.contextOf(slot.id));
      this.onEvent(slot.id);
      this.#scheduleTick(slot, generation, this.#nowMs + this.#options.tickMs);
    });
  }

  #deliver(from: string, to: string, message: Message): void {
    const slot = this.#slots.get(to);
    if (slot?.process === undefined) return;
    if (slot.stalledUntilMs > this.#nowMs) {
      this.#queue.push(slot.stalledUntilMs, () => this.#deliver(from, to, message));
      return;
    }
    this.note(() => `${from} -> ${to} ${JSON.stringify(message).slice(0, 200)}`);
    slot.process.receive(from, message, this.contextOf(to));
    this.onEvent(to);
  }
}
