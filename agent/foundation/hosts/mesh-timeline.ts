import { isAlive, isSuspect } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { formatMessage, msg } from '../../../protocol/messages/message.ts';
import { isSameButForKeys } from '../catalog/secret-cipher.ts';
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

const statusMessages = { alive: 'hosts.event-alive', dead: 'hosts.event-dead', left: 'hosts.event-left' } as const;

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
    const isRefutedSuspicion = isAlive(status) && isSuspect(previous);
    if (previous === undefined || status === previous || isSuspect(status) || isRefutedSuspicion) return;
    // Every member sees the change, but only one records it.
    const others = view.aliveIds().filter((id) => id !== hostId);
    if (stewardOf(memberRecords.key(hostId), others) !== self) return;
    const message = msg(statusMessages[status], { host: view.nameOf(hostId) });
    events.record({ kind: `host.${status}`, message, host: hostId });
  });

  meshEvents.isolated.on((isIsolated) => {
    log.info({ isIsolated }, isIsolated ? 'lost contact with most members' : 'no longer isolated');
    const params = { host: view.nameOf(self) };
    const message = isIsolated ? msg('hosts.event-isolated', params) : msg('hosts.event-reconnected', params);
    events.record({ kind: isIsolated ? 'host.isolated' : 'host.reconnected', message, host: self });
  });

  meshEvents.duplicateIdentity.on(() => {
    const message = msg('hosts.event-duplicate-identity', { host: view.nameOf(self) });
    log.error({ hostId: self }, formatMessage(message));
    events.record({ kind: 'host.twin', message, host: self });
  });

  meshEvents.conflict.on(({ winner, loser }) => {
    // Equal writes lose nothing. Both uplinks of a new worker store its features, for example.
    if (winner.value === loser.value || isSameButForKeys(winner.value, loser.value)) return;
    // Only the two authors are certain to see the conflict, so one of them records it.
    if ((view.aliveIds().includes(winner.author) ? winner.author : loser.author) !== self) return;
    events.record({
      kind: 'catalog.conflict',
      message: msg('hosts.event-write-conflict', { key: winner.key, revision: loser.hlc }),
    });
  });
}
