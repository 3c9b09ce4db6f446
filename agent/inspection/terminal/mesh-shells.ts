import type { Duplex } from 'node:stream';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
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
  /** The holders of the latest tickets that this member has handed out, because a connection carries no token. */
  readonly #tenants = new Map<string, Tenant>();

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
    const { id, hostId, stack } = this.#get(container, actor);
    return this.#calls.close(hostId, id, sessionId, this.#access.ownerOf('stack', stack));
  }

  async attach(
    container: string,
    sessionId: string,
    attach: ShellAttach,
    admit: (tenant: Tenant) => void,
  ): Promise<Duplex> {
    const { hostId, stack } = this.#get(container);
    // The ticket is checked first, so that a stranger cannot use a team's share.
    const stream = await this.#calls.attach(hostId, { sessionId, ...attach });
    const ofStack = this.#access.tenantOfStack(stack);
    // All of a team's tickets from other members count as one user, so that asking there does not avoid the share.
    const tenant = this.#tenants.get(attach.ticket) ?? { ...ofStack, user: `${ofStack.teams.join()}/*` };
    this.#tenants.delete(attach.ticket);
    if (stream.destroyed) return stream;
    try {
      admit(tenant);
      return stream.once('close', this.#connections.take(tenant).release);
    } catch (error) {
      stream.destroy();
      throw error;
    }
  }

  async #ticket({ id, hostId, stack }: Pick<Container, 'id' | 'hostId' | 'stack'>, sessionId: string, actor: Actor) {
    const tenant = this.#access.tenantOf(actor, stack);
    const issued = await this.#calls.ticket(hostId, sessionId, pathOf(id), actor, tenant);
    this.#tenants.set(issued.ticket, tenant);
    dropOldest(this.#tenants, limits.apiConnections);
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
