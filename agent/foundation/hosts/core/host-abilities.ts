import type { WorkerRole } from '../../../../protocol/schemas/foundation/worker.ts';

/*
 * This file says how a worker differs from a member. Other modules do not ask which of the two a host is. They ask for the one
 * ability that they depend on, so that the code names its reason:
 *
 *   if (!view.abilitiesOf(hostId).isTrusted) ignore(report);
 *
 * Abilities follow from the host's member record, which a worker cannot write, and they never change. Whether a host may be given
 * a certain app and its data depends on the app too: `mayRunOn` in `worker-rules.ts` answers that.
 */

/** What a host can do, and what other hosts may expect of it. */
export interface HostAbilities {
  /**
   * It has the whole catalog and the mesh key, so it can decide and write records. A host without them has only a view, and asks an
   * uplink. It must not conclude from a missing record that something was deleted.
   */
  readonly hasCatalog: boolean;
  /**
   * Other hosts believe what it reports, and let it see their traffic. A host that is not trusted may lie or stall, so its alerts are
   * dropped, and nothing that it says may harm another host. For example, it cannot lower the MTU of the tunnel.
   */
  readonly isTrusted: boolean;
  /** Other hosts may connect to the addresses that it reports. Otherwise its calls, its data and its liveness pass through its uplinks. */
  readonly isReachedDirectly: boolean;
  /** Reboots and upgrades of the mesh wait for it. Otherwise they go on while it is offline, and it upgrades when it returns. */
  readonly isExpectedOnline: boolean;
  /**
   * It runs the host tasks that work on its data, such as a move, a backup or a build. They write records and use keys. Otherwise a
   * member runs the same tasks for it, and the host only reads and writes its own files.
   */
  readonly canRunDataTasks: boolean;
  /** It stores images and files for other hosts, and fetches them from peers and registries. Otherwise it only caches what an uplink sends. */
  readonly canShareBlobs: boolean;
  /** Traffic from outside may enter the mesh there: through routes, floating addresses, or containers that have an address on its LAN. */
  readonly canServeIngress: boolean;
}

export const MEMBER_ABILITIES: HostAbilities = {
  hasCatalog: true,
  isTrusted: true,
  isReachedDirectly: true,
  isExpectedOnline: true,
  canRunDataTasks: true,
  canShareBlobs: true,
  canServeIngress: true,
};

export const WORKER_ABILITIES: HostAbilities = {
  hasCatalog: false,
  isTrusted: false,
  isReachedDirectly: false,
  isExpectedOnline: false,
  canRunDataTasks: false,
  canShareBlobs: false,
  canServeIngress: false,
};

/** Returns the abilities of a member record, a `HostView` or a host of the API. For a host's id, use `MeshView.abilitiesOf`. */
export const abilitiesOf = (host: { readonly worker?: WorkerRole | undefined }): HostAbilities =>
  host.worker === undefined ? MEMBER_ABILITIES : WORKER_ABILITIES;
