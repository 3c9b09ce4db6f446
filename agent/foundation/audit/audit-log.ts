import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import { ChainWriter, type ChainWriterDeps } from './chain-writer.ts';
import { type Attempt, isAccepted, sanitize } from './core/attempt.ts';
import { DailyShares } from './core/daily-shares.ts';
import { Refusals } from './core/refusals.ts';
import type { ChainKind } from './core/segments.ts';

const SUMMARY_MS = 60_000;

export interface AuditLogDeps extends ChainWriterDeps {
  /** Returns undefined if the log is not divided between teams. */
  readonly tenantOf: (attempt: Attempt) => Tenant | undefined;
  readonly retentionDays: () => number;
}

/** Records what clients did on this host. */
export class AuditLog {
  readonly #deps: AuditLogDeps;
  readonly #chains: Readonly<Record<ChainKind, ChainWriter>>;
  readonly #shares = { accepted: new DailyShares('accepted'), refused: new DailyShares('refused') };
  /** Anonymous clients and each team have their own limit, so that a flood does not hide what others tried. */
  readonly #refusals = new Map<string | undefined, Refusals>();
  #cancelSummary: (() => void) | undefined;
  #isStopped = false;

  constructor(deps: AuditLogDeps) {
    this.#deps = deps;
    const chain = (kind: ChainKind) => new ChainWriter(kind, deps);
    this.#chains = { accepted: chain('accepted'), refused: chain('refused'), surplus: chain('surplus') };
  }

  get dropped(): number {
    return Object.values(this.#chains).reduce((sum, { dropped }) => sum + dropped, 0);
  }

  /** Adds an entry without waiting for the disk. The attempt must not contain secrets. */
  record(untrusted: Attempt): void {
    if (this.#isStopped) return;
    const { clock, tenantOf } = this.#deps;
    const attempt = sanitize(untrusted);
    if (isAccepted(attempt)) {
      this.#add('accepted', attempt);
      return;
    }
    const owner = attempt.actor && ownerOf(tenantOf(attempt));
    const refusals = this.#refusals.get(owner) ?? new Refusals();
    this.#refusals.set(owner, refusals);
    if (refusals.admit(attempt, clock.monotonicMs())) this.#add('refused', attempt);
    this.#cancelSummary ??= clock.after(SUMMARY_MS, () => this.#summarize());
  }

  async flush(): Promise<void> {
    await Promise.all(Object.values(this.#chains).map((chain) => chain.flush()));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelSummary?.();
    this.#summarize();
    await Promise.all(Object.values(this.#chains).map((chain) => chain.stop()));
  }

  #add(kind: 'accepted' | 'refused', attempt: Attempt): void {
    const { clock, tenantOf, retentionDays } = this.#deps;
    const tenant = tenantOf(attempt);
    const owner = ownerOf(tenant);
    const isWithinShare =
      tenant === undefined ||
      (this.#chains[kind].hasRoomFor(owner) &&
        this.#shares[kind].admit(attempt, tenant, retentionDays(), clock.nowMs()));
    this.#chains[isWithinShare ? kind : 'surplus'].add(attempt, owner);
  }

  #summarize(): void {
    this.#cancelSummary = undefined;
    for (const refusals of this.#refusals.values()) {
      for (const summary of refusals.takeSummaries()) this.#add('refused', summary);
    }
  }
}

const ownerOf = (tenant: Tenant | undefined): string => (tenant?.isAdmin ? '(admins)' : (tenant?.teams[0] ?? ''));
