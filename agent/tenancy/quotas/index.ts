import { usagePrices } from '../../../protocol/schemas/tenancy/quota.ts';
import { teamRecords } from '../../foundation/access/records.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { mapReadable } from '../../foundation/catalog/core/reading.ts';
import { readSetting } from '../../foundation/catalog/core/resource-records.ts';
import { canKeepDeleted, shareGuard, writeGuard } from '../../foundation/catalog/extension-points.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { eventShares } from '../../foundation/events/extension-points.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { serveResource } from '../../foundation/resources/serve-resource.ts';
import { quotaRecords } from '../../workloads/apps/records.ts';
import { volumeQuota } from '../../workloads/runtime/extension-points.ts';
import type { QuotasApi } from './api.ts';
import { quotaCommands } from './commands.ts';
import { namesByTeam } from './core/admission.ts';
import { stacksDemand } from './core/demand.ts';
import { teamIn } from './core/report.ts';
import { resourceUsage } from './core/resource-usage.ts';
import { allShards, dayOf, pricedShardOf, readUsage, STORAGE_AND_BUILDS_SHARD, shardOf } from './core/usage-days.ts';
import { createImageStorage, type ImageStorage } from './image-storage.ts';
import { QuotaGuard, type QuotaGuardDeps } from './quota-guard.ts';
import { usageRecords } from './records.ts';
import { quotaRoutes } from './routes.ts';
import type { HistoryTrimmerDeps } from './shares/history-trimmer.ts';
import { sharedLimitRoutes } from './shares/routes.ts';
import { Shares } from './shares/shares.ts';
import { UsageRecorder, type UsageRecorderDeps } from './usage-recorder.ts';

export const quotasModule = {
  resources: [
    serveResource(usagePrices, {
      topics: ['members'],
      prepare: (prices) => ({ ...prices, ...(prices.currency && { currency: prices.currency.toUpperCase() }) }),
    }),
  ],
  records: [quotaRecords, usageRecords],
  commands: quotaCommands,
  routes: [quotaRoutes, sharedLimitRoutes],
  adds: {
    writeGuard,
    shareGuard,
    eventShares,
    canKeepDeleted,
    volumeQuota,
  },
};

export type QuotasModuleDeps = CatalogServices &
  EventsServices &
  HistoryTrimmerDeps &
  QuotaGuardDeps &
  Omit<UsageRecorderDeps, 'imageStorage'>;

/** Enforces the quotas of teams, and records what the teams use. */
export function createQuotasModule(deps: QuotasModuleDeps) {
  const { catalog, clock } = deps;
  const imageStorage = createImageStorage(catalog, clock);
  new UsageRecorder({ ...deps, imageStorage });
  const shares = new Shares(deps);
  const adds: Implementations<typeof quotasModule.adds> = {
    writeGuard: new QuotaGuard(deps),
    shareGuard: shares,
    eventShares: shares,
    canKeepDeleted: (copies) => shares.canKeepDeleted(copies),
    volumeQuota: (team) => catalog.get(quotaRecords.key(team))?.value.volumeBytes,
  };
  return {
    api: { quotas: createApi(deps, imageStorage, shares) },
    adds,
  };
}

function createApi(
  { catalog, clock }: QuotasModuleDeps,
  imageStorage: ImageStorage,
  shares: Shares,
): QuotasApi['quotas'] {
  const view = catalogViewOf(catalog);
  return {
    teams: () => view.listReadable(teamRecords.prefix()).map(({ value }) => value.name),
    async statusOf(teams) {
      const stacks = namesByTeam(view, 'stack');
      const namespaces = namesByTeam(view, 'namespace');
      const statuses = [];
      for (const team of teams) {
        const imageBytes = await imageStorage(namespaces.get(team) ?? []);
        const owned = stacks.get(team) ?? [];
        const statusOf = () => {
          const used = { ...stacksDemand(view, owned), ...resourceUsage(view, owned), imageBytes };
          return { team, ...view.get(quotaRecords.key(team)), used };
        };
        statuses.push(...(teams.length === 1 ? [statusOf()] : mapReadable([team], statusOf)));
      }
      return statuses;
    },
    sharedLimits: () => shares.status(),
    prices() {
      const { createdAt: _created, updatedAt: _updated, updatedBy: _by, ...prices } = readSetting(view, usagePrices);
      return prices;
    },
    today: () => dayOf(clock.nowMs()),
    usageOn: (day, teams) =>
      [...new Set(teams?.map(shardOf) ?? allShards)]
        .flatMap((shard) => [shard, pricedShardOf(shard)])
        .concat(STORAGE_AND_BUILDS_SHARD)
        .flatMap((shard) =>
          [...readUsage(view, day, shard).rows].map(([name, amounts]) => ({
            day,
            name,
            amounts,
            ...(shard === STORAGE_AND_BUILDS_SHARD && { isStorageOrBuild: true }),
            ...(shard > STORAGE_AND_BUILDS_SHARD && { isPriced: true }),
          })),
        )
        .filter(({ name }) => teams?.includes(teamIn(name)) ?? true),
  };
}
