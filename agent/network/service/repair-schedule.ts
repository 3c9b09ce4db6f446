import type { Log } from '../../lib/log.ts';
import { ReconcileLoop } from '../../lib/reconcile-loop.ts';
import { type MonitorDeps, monitorKernel } from './kernel-monitor.ts';

/** The kernel announces its changes, so the full check is only a safety net. */
const CHECK_EVERY_MS = 600_000;
const NAMES_EVERY_MS = 60_000;
/** The kernel does not announce changes in the legacy backend of iptables. */
const LEGACY_EVERY_MS = 4_000;
const LINKS_SOON_MS = 200;
/** Every deploy causes a burst of kernel events, because it replaces the table and adds interfaces. */
const REPAIR_SOON_MS = 1_500;
export const RETRY_FIRST_MS = 1_000;
export const RETRY_MAX_MS = 30_000;

/** What the service can check and repair. Each function throws ShoalError if its part still has a problem. */
type Repairs = Readonly<Record<'all' | 'links' | 'names' | 'bridge' | 'table' | 'iptables', () => Promise<void>>>;

/** Decides when each part of the network is checked: after an event of the kernel, after a failure, and periodically. */
export class RepairSchedule {
  readonly #deps: MonitorDeps;
  readonly #loops: Readonly<Record<keyof Repairs, ReconcileLoop>>;

  constructor(deps: MonitorDeps & { readonly log: Log }, repairs: Repairs) {
    this.#deps = deps;
    const loop = (part: keyof Repairs, soonMs: number, everyMs = Number.POSITIVE_INFINITY) =>
      new ReconcileLoop({
        ...deps,
        what: `network repair (${part})`,
        soonMs,
        everyMs,
        retryMs: RETRY_FIRST_MS,
        retryMaxMs: RETRY_MAX_MS,
        // After a failure in one part, the full check retries and reports the problem.
        round: part === 'all' ? repairs.all : () => repairs[part]().catch(() => this.retry()),
      });
    this.#loops = {
      all: loop('all', REPAIR_SOON_MS, CHECK_EVERY_MS),
      links: loop('links', LINKS_SOON_MS),
      names: loop('names', NAMES_EVERY_MS, NAMES_EVERY_MS),
      bridge: loop('bridge', LINKS_SOON_MS),
      table: loop('table', REPAIR_SOON_MS),
      iptables: loop('iptables', LEGACY_EVERY_MS, LEGACY_EVERY_MS),
    };
  }

  /** Runs until the signal aborts. */
  start(hasLegacyIptables: boolean): void {
    const { all, names, bridge, table, iptables } = this.#loops;
    for (const loop of Object.values(this.#loops)) this.#deps.signal.addEventListener('abort', () => loop.stop());
    names.start();
    if (hasLegacyIptables) iptables.start();
    void monitorKernel('nft', this.#deps, (part) => (part === 'table' ? table : all).wake());
    void monitorKernel('ip', this.#deps, (part) => (part === 'bridge' ? bridge.wake() : this.linksChanged()));
  }

  /** Checks the interfaces at once, and then everything, because Docker adds firewall rules when it creates a bridge. */
  linksChanged(): void {
    this.#loops.links.wake();
    this.#loops.all.wake();
  }

  /** Starts a full check, unless failed ones are already being retried. */
  retry(): void {
    if (!this.#loops.all.isRetrying) this.#loops.all.wake();
  }
}
