import type { HostId } from '../../../../protocol/ids.ts';
import { teamOfRecord } from '../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import { type Catalog, catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { isReachable } from '../../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { elapsedMs } from '../../../foundation/lib/elapsed.ts';
import { isStackStopped } from '../../../workloads/apps/core/stopped-stacks.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { activeSilences } from '../../problems/silences/core/silences.ts';
import type { Incident } from '../core/incidents.ts';
import { factsOfApp, volumesOn } from './core/facts.ts';
import { partsOfApp, type Situation, type VolumeFacts } from './core/situation.ts';

/** Listing a host's volumes reads all copies, so the channels share the result for this long. */
const VOLUMES_CACHED_MS = 4_000;

interface SituationDeps {
  readonly hostId: HostId;
  readonly catalog: Catalog;
  readonly view: MeshView;
  readonly clock: Clock;
  readonly incidents: () => readonly Incident[];
}

/** Returns a function that reads the part of a situation that is the same for all channels. */
export function readSituations(deps: SituationDeps): () => Omit<Situation, 'lastLookMs' | 'team'> {
  const { catalog, view, clock } = deps;
  const records = catalogViewOf(catalog);
  let cache = { sinceMs: clock.monotonicMs(), volumes: new Map<string, VolumeFacts[]>() };
  return () => {
    if (clock.monotonicMs() - cache.sinceMs > VOLUMES_CACHED_MS)
      cache = { sinceMs: clock.monotonicMs(), volumes: new Map() };
    const { majority } = view.conditions();
    const nowMs = clock.nowMs();
    return {
      nowMs,
      incidents: deps.incidents(),
      silences: activeSilences(records, nowMs),
      minoritySender: majority ? undefined : view.nameOf(deps.hostId),
      // A predecessor whose clock was ahead must not delay an alert.
      ageMs: (atMs) => Math.abs(elapsedMs(clock, atMs)),
      teamOf(stack, at) {
        const owner = records.get(ownerRecords.key('stack', stack));
        return owner !== undefined && (at === undefined || at >= owner.createdAt)
          ? teamOfRecord(records, owner)
          : undefined;
      },
      hostOf(id) {
        const hostId = id as HostId;
        const volumes = cache.volumes.get(id) ?? volumesOn(records, id, majority);
        cache.volumes.set(id, volumes);
        const isUp = isReachable(view.effectiveStatusOf(hostId));
        return { name: view.host(hostId)?.name, isUp, apps: view.appsOn(hostId), volumes };
      },
      appOf(key) {
        const { stack, app: name } = partsOfApp(key);
        const app = records.get(appRecords.key(stack, name));
        if (isStackStopped(records, stack)) return undefined;
        const facts = app && factsOfApp(app, view.containersOf(stack, name), (hostId) => view.nameOf(hostId));
        const isUnknown = deps
          .incidents()
          .some((each) => each.kind === 'app.unknown' && each.stack === stack && each.app === name);
        return facts && { ...facts, isUnknown };
      },
    };
  };
}
