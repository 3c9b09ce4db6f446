import { isDown } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { fromDetail } from '../../../protocol/messages/message.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import type { ReplicaState } from '../../../protocol/schemas/workloads/replica.ts';
import { isAsleep } from '../../../protocol/stacks/sleep.ts';
import { isJob } from '../../../protocol/workloads/run-state.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { eventRecords } from '../../foundation/events/records.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { WithVolumePlacement } from './core/deploy/version-volumes.ts';
import { listReplicaStates } from './core/list-replica-states.ts';
import { isAppStopped } from './core/stopped-stacks.ts';
import { readVersion } from './core/versions.ts';

interface Sources extends WithVolumePlacement {
  readonly catalog: Catalog;
  readonly view: MeshView;
}

/** Returns a function that reads the states of an app's wanted replicas from the catalog and the host records. It calls no other host. */
export function readReplicaStates({ catalog, view, volumePlacement }: Sources): (app: App) => ReplicaState[] {
  const refusals = new RecordIndex(catalog, eventRecords.prefix(), ({ kind, stack, app }) =>
    kind === 'app.unplaced' ? [`${stack}/${app}`] : [],
  );
  const hostOf = (hostId: HostId) => {
    const host = view.host(hostId);
    const engineDownAtMs = view.engineDownAtMs(hostId);
    return {
      name: view.nameOf(hostId),
      awayAt: host && isDown(host.status) ? timeOf(host.sinceMs) : undefined,
      engineDownAt: engineDownAtMs === undefined ? undefined : timeOf(engineDownAtMs),
    };
  };
  return (app) => {
    const { stack, name, uid } = app;
    const records = catalogViewOf(catalog);
    if (app.state === 'deleting' || isJob(app) || isAsleep(app) || isAppStopped(records, stack, name)) return [];
    const containers = view.containersOf(stack, name).filter(({ appUid }) => appUid === uid);
    const event = refusals.get(`${stack}/${name}`).at(-1)?.value;
    const isCurrent = event !== undefined && [app, ...containers].every(({ createdAt }) => createdAt <= event.at);
    const unplaced = isCurrent
      ? { at: event.at, why: fromDetail({ detail: event.message, codedDetail: event.codedMessage }) }
      : undefined;
    return app.deployments.flatMap((deployment) =>
      listReplicaStates({
        deployment,
        containers: containers.filter(({ cluster }) => cluster === deployment.cluster),
        volumes: volumePlacement().ofVersion(app, deployment.cluster, readVersion(records, app, deployment.version)),
        unplaced,
        hostOf,
      }),
    );
  };
}

const timeOf = (atMs: number): string => new Date(atMs).toISOString();
