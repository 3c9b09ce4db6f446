import type { Duplex } from 'node:stream';
import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { Container } from '../../protocol/schemas/host.ts';
import type { ShellRequest, ShellSession, ShellTicket } from '../../protocol/schemas/shell.ts';
import type { AccessControl } from '../access/access-control.ts';
import type { Actor } from '../catalog/core/permission.ts';
import { checkHostAvailable } from '../hosts/check-host-available.ts';
import type { ShellAttach, ShellContext, ShellPlatform } from './api.ts';
import type { ShellCalls } from './shell-calls.ts';

/** Implements the shell API: finds the container's host, checks the actor's permission, and calls that host. */
export class MeshShells implements ShellPlatform {
  readonly #calls: ShellCalls;
  readonly #find: (container: string) => Container | undefined;
  readonly #access: AccessControl;

  constructor(calls: ShellCalls, find: (container: string) => Container | undefined, access: AccessControl) {
    this.#access = access;
    this.#calls = calls;
    this.#find = find;
  }

  async open(container: string, request: ShellRequest, { actor, signal }: ShellContext): Promise<ShellTicket> {
    const { id, hostId } = this.#get(container, actor);
    const session = await this.#calls.open(
      hostId,
      { ...request, containerId: id, actor: actor.id, revision: actor.revision },
      signal,
    );
    return withRecordedFlag(await this.#calls.ticket(hostId, session.id, pathOf(id), actor), session);
  }

  async ticket(container: string, sessionId: string, actor: Actor): Promise<ShellTicket> {
    const { id, hostId } = this.#get(container, actor);
    const [ticket, sessions] = await Promise.all([
      this.#calls.ticket(hostId, sessionId, pathOf(id), actor),
      this.#calls.list(hostId, id),
    ]);
    return withRecordedFlag(
      ticket,
      sessions.find((session) => session.id === sessionId),
    );
  }

  async list(container: string, actor: Actor): Promise<readonly ShellSession[]> {
    const { id, hostId } = this.#get(container, actor);
    return this.#calls.list(hostId, id);
  }

  async close(container: string, sessionId: string, actor: Actor): Promise<ShellSession> {
    return this.#calls.close(this.#get(container, actor).hostId, sessionId);
  }

  async attach(container: string, sessionId: string, attach: ShellAttach): Promise<Duplex> {
    return this.#calls.attach(this.#get(container).hostId, { sessionId, ...attach });
  }

  #get(idOrName: string, actor?: Actor): Container {
    const container = this.#find(idOrName);
    if (container === undefined)
      throw new ShoalError('not-found', msg('runtime.container-not-found', { container: idOrName }));
    const { group, app } = container;
    if (actor !== undefined) this.#access.authorize(actor, 'shell.open', { type: 'app', group, app });
    checkHostAvailable(container);
    return container;
  }
}

const pathOf = (containerId: string): string => `/v1/containers/${containerId}/shells`;

/** Marks the ticket of a recorded shell, so that the client can warn the user. */
const withRecordedFlag = (ticket: ShellTicket, session: ShellSession | undefined): ShellTicket =>
  session?.isRecorded === true ? { ...ticket, isRecorded: true } : ticket;
