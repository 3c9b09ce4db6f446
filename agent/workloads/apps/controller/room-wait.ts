import type { HostId } from '../../../../protocol/ids.ts';
import type { HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { replicaReservationOf } from '../../../../protocol/workloads/replica-resources.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { AuctionOutcome } from '../../placement/core/auction-types.ts';
import { isLackOfRoom } from '../../placement/core/victims.ts';
import type { StepContext } from './define-per-app.ts';

interface RoomWaitDeps extends Pick<StepContext, 'watchHostRecords'> {
  readonly view: Pick<MeshView, 'host'>;
}

/** Notices when a host that was too full for a missing replica reports enough free memory and CPU. */
export class RoomWait {
  readonly #deps: RoomWaitDeps;
  #hasRoom: (record: HostRecord) => boolean = () => false;
  #full = new Set<HostId>();

  constructor(deps: RoomWaitDeps) {
    this.#deps = deps;
  }

  /** Remembers the full hosts of an auction. It leaves out those whose record disagrees, which would otherwise be asked in a loop. */
  expect({ spec }: Version, { refusals }: AuctionOutcome): void {
    const { memoryReservationBytes, cpuMilli } = replicaReservationOf(spec);
    this.#hasRoom = ({ capacity }) =>
      capacity.allocatableBytes - capacity.promisedBytes >= memoryReservationBytes &&
      (cpuMilli === 0 || capacity.cpuMilli - capacity.promisedCpuMilli >= cpuMilli);
    this.#full = new Set(refusals.filter(isLackOfRoom).map(({ hostId }) => hostId));
    this.hasEnded();
  }

  /** Returns true once for each host that has got room, and asks for a step when another one does. */
  hasEnded(): boolean {
    const before = this.#full.size;
    for (const hostId of this.#full) {
      const record = this.#deps.view.host(hostId)?.record;
      if (record !== undefined && this.#hasRoom(record)) this.#full.delete(hostId);
    }
    if (this.#full.size > 0)
      this.#deps.watchHostRecords((record) => this.#full.has(record.hostId) && this.#hasRoom(record));
    return this.#full.size < before;
  }
}
