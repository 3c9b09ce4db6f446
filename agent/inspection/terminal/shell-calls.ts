import { type Duplex, duplexPair } from 'node:stream';
import Type from 'typebox';
import type { ContainerId, HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { ContainerIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import {
  ShellClient,
  ShellIdSchema,
  ShellRequest,
  ShellSession,
  type ShellTicket,
} from '../../../protocol/schemas/inspection/shell.ts';
import type { Holder } from '../../foundation/access/credentials.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { type CallDefinition, defineCall, defineStream } from '../../foundation/mesh/define-call.ts';
import type { OpenShell, Shells } from './shells.ts';

/** Opening shells must leave room for the other calls that one member accepts from another. */
const OPENING_MAX = 32;
const CLOSING_MAX = 16;
/** The longest queue of calls: twice the number of shells that one host can have open. */
const WAITING_MAX = 2 * limits.shells;

const holder = {
  tenant: Type.Optional(Tenant),
  actor: Type.String({ maxLength: 128 }),
  /** Identifies the token or SSH key that authenticated the actor. */
  revision: Type.Optional(Type.String({ maxLength: 128 })),
};
const Open = Type.Object({
  ...ShellRequest.properties,
  containerId: ContainerIdSchema,
  ...holder,
});
const SessionRef = Type.Object({ sessionId: ShellIdSchema });
const TicketRequest = Type.Object({ ...SessionRef.properties, ...holder });
const ListRequest = Type.Object({ containerId: ContainerIdSchema });
const Ticket = Type.Object({ ticket: Type.String({ maxLength: 64 }), expiresAtMs: Type.Number() });
const Attach = Type.Object({
  sessionId: ShellIdSchema,
  ticket: Type.String({ maxLength: 64 }),
  offset: Type.Integer({ minimum: 0 }),
  client: Type.Optional(ShellClient),
});
const Sessions = Type.Array(ShellSession, { maxItems: limits.shells });

const openCall = defineCall('shell.open', {
  request: Type.Unsafe<OpenShell>(Open),
  response: ShellSession,
  timeoutMs: 15_000,
  toWorkers: true,
});
const ticketCall = defineCall('shell.ticket', {
  request: TicketRequest,
  response: Ticket,
  timeoutMs: 5_000,
  toWorkers: true,
});
const listCall = defineCall('shell.list', {
  request: ListRequest,
  response: Sessions,
  timeoutMs: 5_000,
  toWorkers: true,
});
const closeCall = defineCall('shell.close', {
  request: Type.Object({ ...SessionRef.properties, containerId: Type.Optional(ContainerIdSchema) }),
  response: ShellSession,
  timeoutMs: 5_000,
  toWorkers: true,
});
const attachStream = defineStream('shell.attach', { request: Attach, timeoutMs: 5_000, toWorkers: true });

/** Calls the shells of any host. Calls to this host bypass the network. */
export class ShellCalls {
  readonly #calls: Calls;
  readonly #own: Shells;
  readonly #opening = new Limiter(OPENING_MAX, WAITING_MAX);
  /** Closing has its own limiter, so that processes that are slow to end do not delay new shells. */
  readonly #closing = new Limiter(CLOSING_MAX, WAITING_MAX);

  constructor(calls: Calls, own: Shells) {
    this.#calls = calls;
    this.#own = own;
    calls.serve(openCall, (request, { signal }) => own.open(request, signal));
    calls.serve(ticketCall, ({ sessionId, actor, revision, tenant }) =>
      own.ticket(sessionId, { id: actor, ...(revision === undefined ? {} : { revision }) }, tenant),
    );
    calls.serve(listCall, ({ containerId }) => [...own.list(containerId)]);
    calls.serve(closeCall, ({ sessionId, containerId }) => own.close(sessionId, containerId));
    calls.serveStream(attachStream, ({ sessionId, ticket, offset, client }) => {
      const attach = own.redeem(sessionId, ticket);
      return (stream) => attach(stream, offset, client);
    });
  }

  open(hostId: HostId, request: OpenShell, signal: AbortSignal): Promise<ShellSession> {
    if (hostId === this.#calls.hostId) return this.#own.open(request, signal);
    return this.#queue(this.#opening, request.tenant?.teams[0], hostId, openCall, request);
  }

  /** Requests a ticket from the session's host. `path` is the API path of the container's shells. */
  async ticket(
    hostId: HostId,
    sessionId: string,
    path: string,
    { id: actor, revision }: Holder,
    tenant: Tenant,
  ): Promise<ShellTicket> {
    const request = { sessionId, actor, tenant, ...(revision === undefined ? {} : { revision }) };
    const { ticket, expiresAtMs } = await this.#queue(this.#opening, tenant.teams[0], hostId, ticketCall, request);
    const url = `${path}/${sessionId}/stream?ticket=${ticket}`;
    return { sessionId, ticket, url, expiresAt: new Date(expiresAtMs).toISOString() };
  }

  list(hostId: HostId, containerId: ContainerId): Promise<readonly ShellSession[]> {
    return this.#calls.call(hostId, listCall, { containerId });
  }

  close(hostId: HostId, containerId: ContainerId, sessionId: string, team?: string): Promise<ShellSession> {
    return this.#queue(this.#closing, team, hostId, closeCall, { sessionId, containerId });
  }

  /**
   * Returns a two-way stream of frames to a session. The stream fails with `host-unreachable` as soon as the host is known to be lost.
   *
   * @throws ShoalError forbidden if the ticket is not valid
   */
  async attach(hostId: HostId, request: Type.Static<typeof Attach>): Promise<Duplex> {
    if (hostId !== this.#calls.hostId) return this.#calls.open(hostId, attachStream, request);
    const begin = this.#own.redeem(request.sessionId, request.ticket);
    const [near, far] = duplexPair();
    near.once('close', () => far.destroy());
    far.once('close', () => near.readableEnded || setImmediate(() => near.push(null)));
    begin(far, request.offset, request.client);
    return near;
  }

  /** Queues a call to another member, which rejects calls above its concurrency limit even if it has room for more shells. */
  #queue<Q, R>(limiter: Limiter, team: string | undefined, to: HostId, call: CallDefinition<Q, R>, request: Q) {
    const send = () => this.#calls.call(to, call, request);
    return to === this.#calls.hostId ? send() : limiter.run(send, team);
  }
}
