import type { HostId } from '../../protocol/ids.ts';
import type { HostRecord, Liveness } from '../../protocol/schemas/host.ts';
import type { CatalogServices } from '../catalog/index.ts';
import { Emitter } from '../lib/emitter.ts';
import type { MeshServices } from '../mesh/index.ts';
import type { Transport } from '../mesh/transport.ts';
import type { MeshView } from './mesh-view.ts';
import { evictionRecords, memberRecords } from './records.ts';

export interface HostChangesDeps extends MeshServices, Pick<CatalogServices, 'catalog' | 'watchers'> {
  readonly view: MeshView;
  readonly transport: Pick<Transport, 'drop'>;
}

/** Applies what the mesh learns about hosts to the `MeshView`, and then notifies the modules above. */
export class HostChanges {
  /** A host record arrived. `apps` has the `group/app` of every container in it or in the previous one. */
  readonly record = new Emitter<[record: HostRecord, apps: ReadonlySet<string>]>();
  /** A member's status or incarnation changed. `previous` is undefined the first time after this agent started. */
  readonly liveness = new Emitter<[hostId: HostId, status: Liveness, previous: Liveness | undefined]>();
  /** A host was admitted or evicted, or this agent is starting. `evicted` lists every evicted host. */
  readonly members = new Emitter<[evicted: readonly HostId[]]>();
  readonly #deps: HostChangesDeps;

  constructor(deps: HostChangesDeps) {
    this.#deps = deps;
    const { meshEvents, catalog, view, watchers } = deps;
    catalog.onChange((keys) => {
      if (keys.some((key) => memberRecords.owns(key) || evictionRecords.owns(key))) this.applyMembers();
    });
    meshEvents.hostRecord.on((record, incarnation) => {
      const before = view.appsOn(record.hostId);
      view.setRecord(record, incarnation);
      this.record.emit(record, new Set([...before, ...view.appsOn(record.hostId)]));
      for (const topic of ['hosts', 'containers', 'operations'] as const) watchers.touch(topic);
    });
    meshEvents.liveness.on((hostId, status, previous) => {
      view.livenessChanged(hostId);
      this.liveness.emit(hostId, status, previous);
      for (const topic of ['hosts', 'containers', 'members'] as const) watchers.touch(topic);
    });
    meshEvents.misjudged.on(() => {
      view.livenessChanged(deps.mesh.state.self);
      for (const topic of ['hosts', 'members'] as const) watchers.touch(topic);
    });
    meshEvents.isolated.on(() => watchers.touch('hosts'));
  }

  /** Gives the mesh the current member list and disconnects evicted hosts. */
  applyMembers(): void {
    const { mesh, view, transport, catalog, watchers } = this.#deps;
    mesh.step({ type: 'members', members: view.memberIds().map((hostId) => ({ hostId })) });
    const prefix = evictionRecords.prefix();
    const evicted = catalog.list(prefix).map(({ key }) => key.slice(prefix.length) as HostId);
    this.members.emit(evicted);
    for (const hostId of evicted) {
      view.forget(hostId);
      transport.drop(hostId);
    }
    watchers.touch('members');
  }
}
