import type { HostId } from '../../protocol/ids.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { Log } from '../lib/log.ts';
import { stewardOf } from '../mesh/core/rendezvous.ts';
import type { MeshEvents } from '../mesh/index.ts';
import type { HostChanges } from './host-changes.ts';
import type { MeshView } from './mesh-view.ts';
import { memberRecords } from './records.ts';

interface MeshTimelineDeps {
  readonly hostId: HostId;
  readonly meshEvents: MeshEvents;
  readonly hostChanges: HostChanges;
  readonly view: MeshView;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly log: Log;
}

/** Records host failures, partitions and write conflicts in the timeline. */
export function recordMeshTimeline({
  hostId: self,
  meshEvents,
  hostChanges,
  view,
  events,
  log,
}: MeshTimelineDeps): void {
  hostChanges.liveness.on((hostId, status, previous) => {
    const isRefutedSuspicion = status === 'alive' && previous === 'suspect';
    if (previous === undefined || status === previous || status === 'suspect' || isRefutedSuspicion) return;
    // Every member sees the change, but only one records it.
    const others = view.aliveIds().filter((id) => id !== hostId);
    if (stewardOf(memberRecords.key(hostId), others) !== self) return;
    events.record({ kind: `host.${status}`, message: `${view.nameOf(hostId)} is ${status}`, host: hostId });
  });

  meshEvents.isolated.on((isIsolated) => {
    log.info({ isIsolated }, isIsolated ? 'lost contact with most members' : 'no longer isolated');
    const message = isIsolated
      ? 'Most other members vanished at once: this one takes itself for cut off and replaces nobody'
      : 'This member sees most others again, or is sure that they are gone';
    events.record({ kind: isIsolated ? 'host.isolated' : 'host.reconnected', message, host: self });
  });

  meshEvents.duplicateIdentity.on(() => {
    const message =
      `Another machine runs as ${view.nameOf(self)}: its disk is a copy, so the mesh hears now one of them, now the other. ` +
      'Stop the agent on the copy, delete its data directory and let it join as a new host';
    log.error({ hostId: self }, message);
    events.record({ kind: 'host.twin', message, host: self });
  });

  meshEvents.conflict.on(({ winner, loser }) => {
    // Only the two authors are certain to see the conflict, so one of them records it.
    if ((view.aliveIds().includes(winner.author) ? winner.author : loser.author) !== self) return;
    events.record({
      kind: 'catalog.conflict',
      message: `${winner.key} was written on two sides at once; the later write won, the other is kept in its history (${loser.hlc})`,
    });
  });
}
