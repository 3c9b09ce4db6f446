import type { Prices, QuotaStatus } from '../../../protocol/schemas/tenancy/quota.ts';
import type { SharedLimitStatus } from '../../../protocol/schemas/tenancy/shared-limit.ts';
import type { DailyUsage } from './core/report.ts';

export interface QuotasApi {
  readonly quotas: {
    /** Returns the names of all teams. */
    teams(): readonly string[];
    statusOf(teams: readonly string[]): Promise<QuotaStatus[]>;
    /** Returns the shared limits with all their holders. */
    sharedLimits(): SharedLimitStatus[];
    prices(): Prices;
    /** Returns the current day in UTC. */
    today(): string;
    /** Reads one day from the disk, for the given teams or for all, including deleted ones. */
    usageOn(day: string, teams?: readonly string[]): DailyUsage[];
  };
}
