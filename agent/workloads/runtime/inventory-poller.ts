import { Check } from 'typebox/value';
import { HostInventory } from '../../../protocol/schemas/foundation/host-inventory.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controllers, Result } from '../../foundation/lib/controllers/controller.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import type { Log } from '../../foundation/lib/log.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { Machine } from './machine.ts';

/** Reading runs about 20 short programs, so the first read waits until the agent has started. */
const START_DELAY_MS = 2_000;
const POLL_INTERVAL_MS = 3_600_000;
const SECTION_TIMEOUT_MS = 10_000;

type Section = keyof HostInventory;
const SECTIONS: readonly Section[] = ['cpu', 'memory', 'os', 'system', 'disks', 'interfaces'];

export interface InventoryPollerDeps {
  readonly machine: Pick<Machine, 'readInventory'>;
  readonly controllers: Controllers;
  readonly clock: Clock;
  readonly log: Log;
  /** Called when the inventory differs from the previous one. */
  readonly onChange: () => void;
}

/** Reads the host's inventory shortly after start and then every hour. A section that fails or times out keeps its last value. */
export class InventoryPoller {
  readonly #deps: InventoryPollerDeps;
  /** Sections that are being read. A read cannot be cancelled, so one that hangs must not be started again. */
  readonly #inFlight = new Set<Section>();
  #dueMs = 0;
  #inventory: HostInventory | undefined;

  constructor(deps: InventoryPollerDeps) {
    this.#deps = deps;
    deps.controllers.define({
      name: 'host-inventory',
      debounceMs: START_DELAY_MS,
      reconcile: (_key, signal) => this.#poll(signal),
    });
  }

  /** The latest inventory, or undefined until a section has been read. */
  get inventory(): HostInventory | undefined {
    return this.#inventory;
  }

  async #poll(signal: AbortSignal): Promise<Result> {
    const { clock, onChange } = this.#deps;
    if (clock.monotonicMs() < this.#dueMs) return { requeueAfterMs: this.#dueMs - clock.monotonicMs() };
    this.#dueMs = clock.monotonicMs() + POLL_INTERVAL_MS;
    const next: HostInventory = { ...this.#inventory };
    for (const section of SECTIONS) {
      if (!this.#inFlight.has(section)) Object.assign(next, await this.#readWithTimeout(section, signal));
      if (signal.aborted) return;
    }
    if (canonicalJson(next) === canonicalJson(this.#inventory ?? {})) return;
    this.#inventory = next;
    onChange();
  }

  async #readWithTimeout(section: Section, signal: AbortSignal): Promise<HostInventory> {
    const { clock, log } = this.#deps;
    const done = new AbortController();
    const timeout = pause(clock, SECTION_TIMEOUT_MS, AbortSignal.any([done.signal, signal]));
    const result = await Promise.race([this.#read(section), timeout]);
    done.abort();
    if (result === true) log.warn({ section }, 'reading the host inventory timed out');
    return typeof result === 'boolean' ? {} : result;
  }

  async #read(section: Section): Promise<HostInventory> {
    const { machine, log } = this.#deps;
    this.#inFlight.add(section);
    try {
      const result = await machine.readInventory(section);
      // Other members reject the whole host record if any part of it fails validation.
      if (Check(HostInventory, result)) return result;
      log.warn({ section }, 'ignoring invalid values in the host inventory');
    } catch (error) {
      log.warn({ section, error }, 'failed to read the host inventory');
    } finally {
      this.#inFlight.delete(section);
    }
    return {};
  }
}
