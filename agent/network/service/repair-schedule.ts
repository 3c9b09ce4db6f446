import type { Controller, Controllers } from '../../lib/controllers/controller.ts';
import { type MonitorDeps, monitorKernel } from './kernel-monitor.ts';

const NAMES_EVERY_MS = 60_000;
/** The kernel does not announce changes in the legacy backend of iptables. */
const LEGACY_EVERY_MS = 4_000;
const RELOAD_AFTER_MS = 600_000;
const LINKS_SOON_MS = 200;
/** Every deploy causes a burst of kernel events, because it changes rules and adds interfaces. */
const REPAIR_SOON_MS = 1_500;
export const RETRY_FIRST_MS = 1_000;
export const RETRY_MAX_MS = 30_000;

/** What the service can check and repair. Each function throws ShoalError if its part still has a problem. */
type Repairs = Readonly<
  Record<'all' | 'links' | 'names' | 'bridge' | 'table' | 'reload' | 'ports' | 'iptables', () => Promise<void>>
>;

type Part = keyof Repairs;

const INTERVALS_MS: Partial<Record<Part, number>> = { names: NAMES_EVERY_MS, iptables: LEGACY_EVERY_MS };

/** Decides when each part of the network is checked: after an event of the kernel, after a failure, and at the runtime's resync. */
export class RepairSchedule {
  readonly #controller: Controller;
  #isRetrying = false;

  constructor(
    deps: MonitorDeps & { readonly controllers: Controllers; readonly hasLegacyIptables: boolean },
    repairs: Repairs,
  ) {
    const { controllers, hasLegacyIptables } = deps;
    this.#controller = controllers.define({
      name: 'network-repair',
      keys: (): Part[] => (hasLegacyIptables ? ['all', 'names', 'iptables'] : ['all', 'names']),
      retry: { firstMs: RETRY_FIRST_MS, maxMs: RETRY_MAX_MS },
      reconcile: async (part: Part) => {
        if (part === 'all') this.#isRetrying = false;
        await repairs[part]().catch((error: unknown) => {
          // After a failure in one part, the full check retries and reports the problem.
          if (part !== 'all') return this.retry();
          this.#isRetrying = true;
          throw error;
        });
        return { requeueAfterMs: INTERVALS_MS[part] };
      },
    });
    controllers.define({
      name: 'kernel-monitors',
      keys: () => ['nft', 'ip'],
      reconcile: (program: 'nft' | 'ip', signal) =>
        monitorKernel(program, deps, signal, (part) => {
          if (program === 'ip' && part !== 'bridge') this.linksChanged();
          else this.#controller.wake(part, part === 'bridge' ? LINKS_SOON_MS : REPAIR_SOON_MS);
        }),
    });
  }

  /** Checks the interfaces at once, and then everything, because Docker adds firewall rules when it creates a bridge. */
  linksChanged(): void {
    this.#controller.wake('links', LINKS_SOON_MS);
    this.#controller.wake('all', REPAIR_SOON_MS);
  }

  /** Replaces the table later. Neither updates nor checks notice if another program has changed one of its rules or elements. */
  tableUpdated(): void {
    this.#controller.wake('reload', RELOAD_AFTER_MS);
  }

  /** Starts a full check, unless failed ones are already being retried. */
  retry(): void {
    if (!this.#isRetrying) this.#controller.wake('all', REPAIR_SOON_MS);
  }
}
