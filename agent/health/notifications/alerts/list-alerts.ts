import type { HostId } from '../../../../protocol/ids.ts';
import type { Alert } from '../../../../protocol/schemas/health/alert.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { isObserved } from '../../../foundation/hosts/core/placed-container.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { findIncidents, type IncidentSources, LASTING_SUBJECTS, markRepeats } from '../find-incidents.ts';
import { activeSilences, covers } from '../silences/core/silences.ts';

/** Computes the current alerts from this member's state, so it needs neither a channel nor the steward. */
export function listAlerts(sources: IncidentSources): Alert[] {
  const { catalog, view } = sources;
  const records = catalogViewOf(catalog);
  const silences = activeSilences(records, sources.clock.nowMs());
  const up = new Set(
    view
      .containers()
      .filter((container) => container.ready && isObserved(container))
      .map(({ stack, app }): string => appRecords.key(stack, app)),
  );
  const apps = catalog.keys(appRecords.prefix()).filter((key) => !up.has(key));
  const all = ['hosts', ...apps, ...LASTING_SUBJECTS].flatMap((subject) => findIncidents(sources, subject));
  // A crashing app is down between its restarts, and would keep entering and leaving the list.
  const crashing = new Set(all.map(({ id }) => /^app\.(?:crash-loop|out-of-memory)\/(.*)/.exec(id)?.[1]));
  const shown = markRepeats(catalog, all).filter(({ id, isIncluded }) => !isIncluded && !crashing.has(id));
  return shown.flatMap(({ isPlanned, stack, hostId, ...alert }) => {
    const host = hostId && { hostId: hostId as HostId, hostName: view.nameOf(hostId as HostId) };
    const team = stack && ownerOf(records, 'stack', stack);
    const covering = silences.filter((silence) => covers(silence, { ...alert, stack, ...host }, team));
    const silencedUntil = covering
      .map(({ expiresAt }) => expiresAt)
      .sort()
      .at(-1);
    return isPlanned ? [] : { ...alert, ...(stack && { stack }), ...host, ...(silencedUntil && { silencedUntil }) };
  });
}
