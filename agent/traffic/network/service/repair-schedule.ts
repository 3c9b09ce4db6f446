import type { Controller, Controllers } from '../../../foundation/lib/controllers/controller.ts';
import { type AffectedPart, affectedPart, containerLinkOf, updatedChainOf } from '../core/kernel-events.ts';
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
  { 'new-ports': (ports: readonly string[]) => Promise<void> } & Record<
    'all' | 'links' | 'names' | 'bridge' | 'table' | 'reload' | 'ports' | 'iptables',
    () => Promise<void>
  >
>;

type Part = keyof Repairs | 'chains';

interface RepairScheduleDeps extends MonitorDeps {
  readonly controllers: Controllers;
  readonly hasLegacyIptables: boolean;
  /** Checks whether the table should have a chain. */
  readonly hasChain: (name: string) => boolean;
}

const INTERVALS_MS: Partial<Record<Part, number>> = { names: NAMES_EVERY_MS, iptables: LEGACY_EVERY_MS };

/** Decides when each part of the network is checked: after an event of the kernel, after a failure, and at the runtime's resync. */
export class RepairSchedule {
  readonly #controller: Controller;
  /** The chains that have lost a rule, and got none since. An update leaves only those that it has deleted. */
  readonly #shortened = new Set<string>();
  readonly #newPorts = new Set<string>();
  #isRetrying = false;

  constructor(deps: RepairScheduleDeps, repairs: Repairs) {
    const { controllers, hasLegacyIptables } = deps;
    this.#controller = controllers.define({
      name: 'network-repair',
      keys: (): Part[] => (hasLegacyIptables ? ['all', 'table', 'names', 'iptables'] : ['all', 'table', 'names']),
      retry: { firstMs: RETRY_FIRST_MS, maxMs: RETRY_MAX_MS },
      reconcile: async (part: Part) => {
        if (part === 'chains') {
          if (this.#shortened.values().some(deps.hasChain)) this.#controller.wake('table');
          return this.#shortened.clear();
        }
        if (part === 'all') this.#isRetrying = false;
        await (part === 'new-ports' ? repairs[part](this.#takeNewPorts()) : repairs[part]()).catch((error: unknown) => {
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
      reconcile: (program: 'nft' | 'ip', signal) => {
        const check = (part: AffectedPart | 'chains') => {
          if (program === 'ip' && part !== 'bridge') this.linksChanged();
          else this.#controller.wake(part, part === 'bridge' ? LINKS_SOON_MS : REPAIR_SOON_MS);
        };
        // Changes may have been missed while no monitor was running. If it cannot run at all, this amounts to polling.
        check('all');
        if (program === 'nft') check('table');
        return monitorKernel(program, deps, signal, (line) => {
          const chain = updatedChainOf(line);
          if (chain) this.#shortened[chain.isDeletion ? 'add' : 'delete'](chain.name);
          const part = chain ? 'chains' : affectedPart(line);
          const port = part === 'bridge' ? containerLinkOf(line) : undefined;
          if (port !== undefined) this.#portAdded(port);
          else if (part !== undefined) check(part);
        });
      },
    });
  }

  #portAdded(port: string): void {
    this.#newPorts.add(port);
    this.#controller.wake('new-ports', LINKS_SOON_MS);
  }

  #takeNewPorts(): string[] {
    const ports = [...this.#newPorts];
    this.#newPorts.clear();
    return ports;
  }

  /** Checks the interfaces at once, and then everything, because Docker adds firewall rules when it creates a bridge. */
  linksChanged(): void {
    this.#controller.wake('links', LINKS_SOON_MS);
    this.#controller.wake('all', REPAIR_SOON_MS);
  }

  /** Replaces the table later. Checks count its rules and elements, so they miss one that another program has replaced. */
  tableUpdated(): void {
    this.#controller.wake('reload', RELOAD_AFTER_MS);
  }

  /** Starts a full check, unless failed ones are already being retried. */
  retry(): void {
    if (!this.#isRetrying) this.#controller.wake('all', REPAIR_SOON_MS);
  }
}
