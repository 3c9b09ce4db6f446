import type { Duplex } from 'node:stream';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { ShellRequest, ShellSession, ShellTicket } from '../../../protocol/schemas/inspection/shell.ts';
import type { AccessControl } from '../../foundation/access/access-control.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import { checkHostAvailable } from '../../foundation/hosts/check-host-available.ts';
import { dropOldest } from '../../foundation/lib/core/drop-oldest.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';
import type { ShellAttach, ShellContext, ShellPlatform } from './api.ts';
import type { ShellCalls } from './shell-calls.ts';

/** Leaves the other half of the connections to the rest of the API. */
const CONNECTIONS_MAX = limits.apiConnections / 2;

/** Implements the shell API: finds the container's host, checks the actor's permission, and calls that host. */
export class MeshShells implements ShellPlatform {
  readonly #calls: ShellCalls;
  readonly #find: (container: string) => Container | undefined;
  readonly #access: AccessControl;
  readonly #connections = new SharedLimit('shell-connections', CONNECTIONS_MAX, { hasOuterLimit: true });
  /** The latest tickets of mesh admins. A connection carries no token, so any other counts for the container's team. */
  readonly #adminTickets = new Set<string>();

  constructor(calls: ShellCalls, find: (container: string) => Container | undefined, access: AccessControl) {
    this.#access = access;
    this.#calls = calls;
    this.#find = find;
  }

  async open(container: string, request: ShellRequest, { actor, signal }: ShellContext): Promise<ShellTicket> {
    const { id, hostId, stack } = this.#get(container, actor);
    const session = await this.#calls.open(
      hostId,
      {
        ...request,
        containerId: id,
        actor: actor.id,
        revision: actor.revision,
        tenant: this.#access.tenantOf(actor, stack),
      },
      signal,
    );
    return this.#ticket({ id, hostId, stack }, session.id, actor);
  }

  async ticket(container: string, sessionId: string, actor: Actor): Promise<ShellTicket> {
    return this.#ticket(this.#get(container, actor), sessionId, actor);
  }

  async list(container: string, actor: Actor): Promise<readonly ShellSession[]> {
    const { id, hostId } = this.#get(container, actor);
    return this.#calls.list(hostId, id);
  }

  async close(container: string, sessionId: string, actor: Actor): Promise<ShellSession> {
    const { hostId, stack } = this.#get(container, actor);
    return this.#calls.close(hostId, sessionId, this.#access.ownerOf('stack', stack));
  }

  async attach(container: string, sessionId: string, attach: ShellAttach): Promise<Duplex> {
    const { hostId, stack } = this.#get(container);
    // The ticket is checked first, so that a stranger cannot use a team's share.
    const stream = await this.#calls.attach(hostId, { sessionId, ...attach });
    if (this.#adminTickets.delete(attach.ticket) || stream.destroyed) return stream;
    try {
      return stream.once('close', this.#connections.take(this.#access.tenantOfStack(stack)).release);
    } catch (error) {
      stream.destroy();
      throw error;
    }
  }

  async #ticket({ id, hostId, stack }: Pick<Container, 'id' | 'hostId' | 'stack'>, sessionId: string, actor: Actor) {
    const tenant = this.#access.tenantOf(actor, stack);
    const issued = await this.#calls.ticket(hostId, sessionId, pathOf(id), actor, tenant);
    if (tenant.isAdmin) this.#adminTickets.add(issued.ticket);
    dropOldest(this.#adminTickets, limits.shells);
    return issued;
  }

  #get(idOrName: string, actor?: Actor): Container {
    const container = this.#find(idOrName);
    if (container === undefined)
      throw new ShoalError('not-found', msg('runtime.container-not-found', { container: idOrName }));
    const { stack, app } = container;
    if (actor !== undefined) this.#access.authorize(actor, 'shell.open', { type: 'app', stack, app });
    checkHostAvailable(container);
    return container;
  }
}

const pathOf = (containerId: string): string => `/v1/containers/${containerId}/shells`;
