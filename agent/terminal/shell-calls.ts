import { type Duplex, duplexPair } from 'node:stream';
import Type from 'typebox';
import { Compile } from 'typebox/compile';
import type { HostId } from '../../protocol/ids.ts';
import { limits } from '../../protocol/limits.ts';
import { ContainerIdSchema } from '../../protocol/schemas/common.ts';
import {
  ShellClient,
  ShellIdSchema,
  ShellRequest,
  ShellSession,
  type ShellTicket,
} from '../../protocol/schemas/shell.ts';
import { Tenant } from '../../protocol/schemas/tenant.ts';
import type { Holder } from '../access/credentials.ts';
import { decodeJson, encodeJson } from '../catalog/record-body.ts';
import type { HostLoss } from '../hosts/host-loss.ts';
import { Limiter } from '../lib/limiter.ts';
import type { Transport } from '../mesh/transport.ts';
import type { OpenShell, Shells } from './shells.ts';

const OPEN_TIMEOUT_MS = 15_000;
const CALL_TIMEOUT_MS = 5_000;
/** Opening shells may use half of the 64 concurrent calls that a member with Shoal 0.2.0 accepts from another. */
const OPENING_MAX = 32;
const CLOSING_MAX = 16;
/** The longest queue of calls: twice the number of shells that one host can have open. */
const WAITING_MAX = 2 * limits.shells;
const ATTACH = 'shell.attach';

const holder = {
  tenant: Type.Optional(Tenant),
  actor: Type.String({ maxLength: 128 }),
  /** The revision of the actor's credential. */
  revision: Type.Optional(Type.String({ maxLength: 128 })),
};
const Open = Type.Object({
  ...ShellRequest.properties,
  containerId: ContainerIdSchema,
  ...holder,
});
const SessionRef = Type.Object({ sessionId: ShellIdSchema });
/** `actor` is optional because older agents do not send it. */
const TicketRequest = Type.Object({ ...SessionRef.properties, ...holder, actor: Type.Optional(holder.actor) });
const ListRequest = Type.Object({ containerId: ContainerIdSchema });
const Ticket = Type.Object({ ticket: Type.String({ maxLength: 64 }), expiresAtMs: Type.Number() });
const Attach = Type.Object({
  sessionId: ShellIdSchema,
  ticket: Type.String({ maxLength: 64 }),
  offset: Type.Integer({ minimum: 0 }),
  client: Type.Optional(ShellClient),
});
const shapes = {
  open: Compile(Open),
  sessionRef: Compile(SessionRef),
  ticketRequest: Compile(TicketRequest),
  listRequest: Compile(ListRequest),
  ticket: Compile(Ticket),
  attach: Compile(Attach),
  session: Compile(ShellSession),
  sessions: Compile(Type.Array(ShellSession, { maxItems: limits.shells })),
};

type Shape<T> = { Check(value: unknown): value is T };
const read = <T>(shape: Shape<T>, body: Uint8Array): T =>
  decodeJson<T>(body, (value) => shape.Check(value), 'shell message');

/** Calls the shells of any host. Calls to this host bypass the network. */
export class ShellCalls {
  readonly #transport: Transport;
  readonly #own: Shells;
  readonly #losses: Pick<HostLoss, 'watch'>;
  readonly #opening = new Limiter(OPENING_MAX, WAITING_MAX);
  /** Closing has its own limiter, so that processes that are slow to end do not delay new shells. */
  readonly #closing = new Limiter(CLOSING_MAX, WAITING_MAX);

  constructor(transport: Transport, own: Shells, losses: Pick<HostLoss, 'watch'>) {
    this.#transport = transport;
    this.#own = own;
    this.#losses = losses;
    serve(transport, own);
  }

  async open(hostId: HostId, request: OpenShell, signal: AbortSignal): Promise<ShellSession> {
    if (this.#isOwn(hostId)) return this.#own.open(request, signal);
    // Queue the call. A member rejects calls above its concurrency limit, even if it has capacity for more shells.
    const body = await this.#opening.run(
      () => this.#call(hostId, 'shell.open', request, OPEN_TIMEOUT_MS),
      request.tenant?.teams[0],
    );
    return read(shapes.session, body);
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
    const { ticket, expiresAtMs } = this.#isOwn(hostId)
      ? issue(this.#own, request)
      : read(
          shapes.ticket,
          await this.#opening.run(() => this.#call(hostId, 'shell.ticket', request), tenant.teams[0]),
        );
    const url = `${path}/${sessionId}/stream?ticket=${ticket}`;
    return { sessionId, ticket, url, expiresAt: new Date(expiresAtMs).toISOString() };
  }

  async list(hostId: HostId, containerId: string): Promise<readonly ShellSession[]> {
    if (this.#isOwn(hostId)) return this.#own.list(containerId);
    return read(shapes.sessions, await this.#call(hostId, 'shell.list', { containerId }));
  }

  async close(hostId: HostId, sessionId: string, team?: string): Promise<ShellSession> {
    if (this.#isOwn(hostId)) return this.#own.close(sessionId);
    const body = await this.#closing.run(() => this.#call(hostId, 'shell.close', { sessionId }), team);
    return read(shapes.session, body);
  }

  /**
   * Returns a two-way stream of frames to a session. The stream fails with `host-unreachable` as soon as the host is known to be lost.
   *
   * @throws ShoalError forbidden if the ticket is not valid
   */
  async attach(hostId: HostId, request: Type.Static<typeof Attach>): Promise<Duplex> {
    if (!this.#isOwn(hostId)) {
      const stream = await this.#transport.openStream(hostId, ATTACH, encodeJson(request), {
        timeoutMs: CALL_TIMEOUT_MS,
      });
      const unwatch = this.#losses.watch(hostId, (error) => stream.destroy(error));
      return stream.once('close', unwatch);
    }
    const begin = this.#own.redeem(request.sessionId, request.ticket);
    const [near, far] = duplexPair();
    near.once('close', () => far.destroy());
    far.once('close', () => near.readableEnded || setImmediate(() => near.push(null)));
    begin(far, request.offset, request.client);
    return near;
  }

  #isOwn(hostId: HostId): boolean {
    return hostId === this.#transport.hostId;
  }

  #call(to: HostId, method: string, body: unknown, timeoutMs = CALL_TIMEOUT_MS): Promise<Uint8Array> {
    return this.#transport.call(to, method, encodeJson(body), { timeoutMs });
  }
}

const issue = (own: Shells, { sessionId, actor = '', revision, tenant }: Type.Static<typeof TicketRequest>) =>
  own.ticket(sessionId, { id: actor, ...(revision === undefined ? {} : { revision }) }, tenant);

function serve(transport: Transport, own: Shells): void {
  transport.handle('shell.open', async (_from, body, signal) =>
    encodeJson(await own.open(read(shapes.open, body), signal)),
  );
  transport.handle('shell.ticket', async (_from, body) => encodeJson(issue(own, read(shapes.ticketRequest, body))));
  transport.handle('shell.list', async (_from, body) =>
    encodeJson(own.list(read(shapes.listRequest, body).containerId)),
  );
  transport.handle('shell.close', async (_from, body) =>
    encodeJson(await own.close(read(shapes.sessionRef, body).sessionId)),
  );
  transport.handleStream(ATTACH, async (_from, header) => {
    const { sessionId, ticket, offset, client } = read(shapes.attach, header);
    const attach = own.redeem(sessionId, ticket);
    return (stream) => attach(stream, offset, client);
  });
}
