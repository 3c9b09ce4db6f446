import { parseResolvedImage } from '../../../protocol/images/image-reference.ts';
import { imagesOf } from '../../../protocol/workloads/extra-containers.ts';
import { keyBeforeDeletion } from '../../foundation/catalog/core/deleted-records.ts';
import type { RecordKey } from '../../foundation/catalog/core/record-kind.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import { isGone } from '../../foundation/hosts/core/placed-container.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Affected, Watch } from '../../foundation/lib/controllers/controller.ts';
import type { WithExtensions } from '../../foundation/lib/extensions.ts';
import { parseHistoryKey } from '../../foundation/mesh/core/records/keys.ts';
import { manifestRecords } from '../../images/registry/records.ts';
import { deletionRecords } from '../../storage/volumes/records.ts';
import { networkRecords } from '../../traffic/network/records.ts';
import { appOfKey } from '../../workloads/apps/controller/define-per-app.ts';
import { appRecords, fileRecords, stackRecords, versionRecords } from '../../workloads/apps/records.ts';
import { nextRepair } from './core/next-repair.ts';
import { deletedValue, NO_REPAIR, type RepairView } from './core/repair.ts';

export type RepairsDeps = CatalogServices & EventsServices & HostsServices & WithExtensions & { readonly clock: Clock };

/** Gives related records time to arrive, so that a deletion is not undone for an app whose own change is still on its way. */
export const SETTLE_MS = 1_000;

/** Returns the versions that an app's containers run. */
export const runningVersions = ({ view }: HostsServices, stack: string, app: string): number[] =>
  view.containersOf(stack, app).flatMap((each) => (isGone(each) || each.phase === 'completed' ? [] : each.version));

/** Repairs the references and prunes the versions of each app. A version that a container still runs is pruned by a later resync. */
export function defineRepairs(deps: RepairsDeps, records: RepairView): void {
  const { controllers, catalog, steward, events, clock } = deps;
  const apps = new RecordIndex(catalog, appRecords.prefix(), ({ deployments }) =>
    deployments.map(({ cluster }) => clusterRecords.key(cluster)),
  );
  // Any manifest of a repository may be a platform of the image that a version names.
  const versions = new RecordIndex(catalog, versionRecords.prefix(), (version) => [
    ...(version.spec.networks ?? []).map(({ name }) => networkRecords.key(name)),
    ...imagesOf(version).flatMap(({ resolvedImage = '' }) => parseResolvedImage(resolvedImage)?.repository ?? []),
  ]);
  const affectedBy = (storedKey: string): Affected => {
    const key = keyBeforeDeletion(storedKey) ?? parseHistoryKey(storedKey)?.of ?? storedKey;
    if ([appRecords, versionRecords, fileRecords].some((kind) => kind.owns(key))) return [appOfKey(key)];
    if ([deletionRecords, stackRecords].some((kind) => kind.owns(key)))
      return catalog.keys(appRecords.prefix(key.split('/')[1] ?? '')).map(appOfKey);
    if (deletedValue(records, key as RecordKey<unknown>) === undefined) return [];
    const term = (manifestRecords.owns(key) && deletedValue(records, key)?.repository) || key;
    return [...apps.get(term), ...versions.get(term)].map((user) => appOfKey(user.key));
  };
  const watchCatalog: Watch = (onChange) =>
    catalog.onChange((keys) => {
      for (const key of keys) onChange(() => affectedBy(key), 'record');
    });
  controllers.define({
    name: 'app-repairs',
    watches: [watchCatalog],
    keys: () => catalog.keys(appRecords.prefix()).map(appOfKey),
    stewardKey: (app) => `${appRecords.prefix()}${app}`,
    requires: ['synced'],
    debounceMs: SETTLE_MS,
    // Several apps may restore the same record.
    concurrency: 1,
    async reconcile(app) {
      const [stack = '', name = ''] = app.split('/');
      let repair = NO_REPAIR;
      await steward.change(appRecords.key(stack, name), () => {
        const running = runningVersions(deps, stack, name);
        repair = nextRepair(records, { stack, name, running, nowMs: clock.nowMs() });
        return [...repair.writes, ...repair.events.map((event) => events.writeOf({ ...event, stack, app: name }))];
      });
      return { requeueAfterMs: repair.writes.length > 0 ? SETTLE_MS : undefined };
    },
  });
}
