import type { HostId } from '../../../protocol/ids.ts';
import type { Message } from '../../../protocol/messages/message.ts';
import type { Cluster } from '../../../protocol/schemas/foundation/cluster.ts';
import type { ControllerCheck } from '../../../protocol/schemas/foundation/controller-failure.ts';
import type { Container, Host, Member } from '../../../protocol/schemas/foundation/host.ts';
import type { Token } from '../../../protocol/schemas/foundation/join-token.ts';
import type { CatalogApi, Revisioned } from '../catalog/api.ts';
import type { ServingMember } from '../http/route-context.ts';

interface ContainerFilter {
  readonly stack?: string;
  readonly app?: string;
  /** Host id or name. */
  readonly host?: string;
}

/** Whether a member can serve requests and, if it cannot, why. */
export type ReadinessStatus = { readonly ready: true } | { readonly ready: false; readonly reason: Message };

/** The hosts module's interface for routes. All methods read this member's own view of the mesh. */
export interface HostsApi extends ServingMember {
  readiness(): ReadinessStatus;
  /** Asks all hosts which of their controllers keep failing. */
  checkControllers(): Promise<ControllerCheck[]>;
  hosts(): readonly Host[];
  host(idOrName: string): Host | undefined;
  /** Checks that the mesh loses no data with a host. @throws ShoalError conflict */
  requireNoLastCopies(hostId: HostId, signal: AbortSignal): Promise<void>;
  members(): readonly Member[];
  clusters(): readonly Revisioned<Cluster>[];
  tokens(): readonly Token[];
  containers(filter?: ContainerFilter): readonly Container[];
  /**
   * Finds a container by id, by name, or by a unique prefix of at least 6 characters.
   *
   * @throws ShoalError not-ready when it is unknown and some hosts have not reported their containers yet
   */
  container(idOrName: string): Container | undefined;
}

/** What the routes of this module need. */
export type HostsPlatform = HostsApi & CatalogApi;
