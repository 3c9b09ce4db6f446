import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import { memberRecords } from '../../../foundation/hosts/records.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { appRecords, rejoinRecords, restoreRecord } from '../records.ts';

type Located = Omit<PlacedContainer, 'hostLostMs'>;

export const isRestoreWaiting = (view: CatalogView): boolean => view.get(restoreRecord.key())?.isWaiting === true;

/** Checks whether a container is older than its host's membership, and so comes from the mesh that was backed up. */
export const isInherited = (view: CatalogView, { hostId, createdAt }: Located): boolean =>
  Date.parse(createdAt) < Date.parse(view.get(memberRecords.key(hostId))?.joinedAt ?? '');

/** Returns why a container was not matched after a restore. Controllers must ignore such a container. */
export const unmatchedOf = (view: CatalogView, { hostId, id }: Located) =>
  view.get(rejoinRecords.key(hostId))?.unmatched[id];

/** Returns a hash that changes when the container's app is deployed, scaled or deleted. */
export function appStateOf(view: CatalogView, container: Located): string {
  const app = view.get(appRecords.key(container.stack, container.app));
  return hashHex(JSON.stringify([app?.state, app?.deployments.map(({ operationId }) => operationId)]));
}

/**
 * Checks whether controllers must leave an app alone. They would otherwise duplicate replicas on hosts that have not rejoined,
 * or start the backup's version beside a newer one. A user's change to the app ends a pause for unmatched containers.
 */
export function isPausedByRestore(view: CatalogView, containersOfApp: () => readonly Located[]): boolean {
  const restore = view.get(restoreRecord.key());
  if (restore === undefined) return false;
  const pauses = (c: Located): boolean =>
    view.get(rejoinRecords.key(c.hostId)) === undefined
      ? isInherited(view, c)
      : c.phase !== 'completed' && unmatchedOf(view, c)?.appState === appStateOf(view, c);
  return restore.isWaiting || containersOfApp().some(pauses);
}

/** Returns the containers that controllers may count and remove. */
export const controlledAmong = <C extends Located>(view: CatalogView, all: readonly C[]): readonly C[] =>
  view.get(restoreRecord.key()) === undefined
    ? all
    : all.filter((c) =>
        view.get(rejoinRecords.key(c.hostId)) === undefined
          ? !isInherited(view, c)
          : unmatchedOf(view, c) === undefined,
      );
