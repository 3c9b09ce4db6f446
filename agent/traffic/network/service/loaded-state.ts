import type { Clock } from '../../../foundation/lib/clock.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { KernelRules } from '../core/kernel-rules.ts';
import type { NetworkModel } from '../core/network-model.ts';
import type { NetworkUpdate } from '../core/network-state.ts';
import { staleFlows } from '../core/stale-flows.ts';
import { FlowCleaner } from './connections.ts';
import { hostFirewall } from './host-firewall.ts';
import { loadTable } from './kernel.ts';
import type { NftSession } from './nft-session.ts';
import { RETRY_FIRST_MS, RETRY_MAX_MS } from './repair-schedule.ts';
import type { NamespaceOf } from './reset-clients.ts';
import type { TaskFailures } from './task-failures.ts';

const LOADING = 'loading the nftables table';

const withRules = (model: NetworkModel) => ({ model, rules: new KernelRules(model, hostFirewall()) });

/** The state whose rules the kernel has. One that the kernel rejects is not kept, so repairs continue with the last good one. */
export class LoadedState {
  current: { readonly model: NetworkModel; readonly rules: KernelRules } | undefined;
  readonly #clock: Clock;
  readonly #failures: TaskFailures;
  readonly #cleaner: FlowCleaner;
  readonly #nft: NftSession;
  #rejected: { readonly stamp: string; readonly error: unknown; readonly untilMs: number } | undefined;

  constructor(clock: Clock, failures: TaskFailures, nft: NftSession, namespaceOf: NamespaceOf) {
    this.#nft = nft;
    this.#clock = clock;
    this.#failures = failures;
    this.#cleaner = new FlowCleaner(failures, namespaceOf);
  }

  /** Takes a state that the kernel should already have. */
  resume(model: NetworkModel | undefined): void {
    this.current = model && withRules(model);
  }

  /** Replaces the table, unless its rules stay the same. */
  async replace(model: NetworkModel): Promise<void> {
    const before = this.current;
    const after = withRules(model);
    if (after.rules.stamp !== before?.rules.stamp) await this.#load(after.rules);
    this.#failures.clear(LOADING);
    this.current = after;
    if (before !== undefined) this.#cleaner.add(staleFlows(before.model.state(), model.state()));
  }

  /** Changes only the elements and chains that an update affects. */
  async update(update: NetworkUpdate): Promise<void> {
    if (this.current === undefined) return;
    const { model, rules } = this.current;
    const keys = update.settings.peers || update.settings.portForwards ? undefined : update.apps.map(([key]) => key);
    const before = model.state(keys);
    const undo = model.apply(update);
    try {
      const script = rules.update(update);
      if (script !== '') await this.#nft.run(script);
    } catch (error) {
      model.apply(undo);
      this.resume(model);
      throw error;
    }
    this.#cleaner.add(staleFlows(before, model.state(keys)));
  }

  /** The agent keeps sending a table that nft has rejected, so it is retried with backoff. */
  async #load(rules: KernelRules): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    if (this.#rejected?.stamp === rules.stamp && nowMs < this.#rejected.untilMs) throw this.#rejected.error;
    await loadTable(rules).catch((error: unknown) => {
      const delayMs = backoffMs(this.#failures.add(LOADING, error), RETRY_FIRST_MS, RETRY_MAX_MS);
      this.#rejected = { stamp: rules.stamp, error, untilMs: nowMs + delayMs };
      throw error;
    });
  }
}
