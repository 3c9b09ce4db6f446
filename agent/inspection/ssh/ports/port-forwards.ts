import type { Duplex } from 'node:stream';
import Type from 'typebox';
import { Check } from 'typebox/value';
import { databaseEngines } from '../../../../protocol/data/database-engines.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { joinStreams } from '../../../../protocol/inspection/join-streams.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { ContainerIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import { Tenant } from '../../../../protocol/schemas/foundation/tenant.ts';
import type { AccessControl } from '../../../foundation/access/access-control.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import { defineStream } from '../../../foundation/mesh/define-call.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import type { RuntimeServices } from '../../../workloads/runtime/index.ts';
import type { Caller, ContainerGate } from '../container-gate.ts';
import type { PortDialer } from './port-dialer.ts';

const OPEN_MS = 15_000;
/** The connections to the containers of one host, which is what its network service relays. */
const RELAYS_MAX = 512;
/** The connections of the clients of one member. */
const CONNECTIONS_MAX = 128;
const PER_ACTOR_MAX = CONNECTIONS_MAX / 2;
const loopbackNames: readonly string[] = ['localhost', '127.0.0.1', '::1'];

const Request = Type.Object({
  containerId: ContainerIdSchema,
  port: Type.Integer({ minimum: 1, maximum: 65_535 }),
  /** The member decides this, because a worker has no records of databases. */
  isDatabasePort: Type.Boolean(),
  tenant: Type.Optional(Tenant),
});
type Request = Type.Static<typeof Request>;
const portStream = defineStream('port.connect', { request: Request, timeoutMs: OPEN_MS, toWorkers: true });

export interface PortForwardsDeps extends Pick<RuntimeServices, 'findLocalContainer'> {
  readonly calls: Calls;
  readonly records: CatalogView;
  readonly portDialer: PortDialer;
  readonly gate: ContainerGate;
  readonly access: Pick<AccessControl, 'tenantOf'>;
}

/**
 * Connects clients to the TCP ports of containers on any host. A connection arrives on the container's loopback, as with sshd, except
 * on a database's own port. PostgreSQL's image asks for no password on loopback, and every account on the client's computer can use
 * a forwarded port.
 */
export class PortForwards {
  readonly #deps: PortForwardsDeps;
  readonly #open = new SharedLimit('port-forwards', CONNECTIONS_MAX, { perUser: PER_ACTOR_MAX });
  readonly #relays = new SharedLimit('port-forwards', RELAYS_MAX);

  constructor(deps: PortForwardsDeps) {
    this.#deps = deps;
    deps.calls.serveStream(portStream, async (request, { signal }) => {
      const socket = await this.#dial(request);
      const abandon = () => socket.destroy();
      if (signal.aborted) abandon();
      signal.addEventListener('abort', abandon);
      return (stream) => {
        signal.removeEventListener('abort', abandon);
        joinStreams(stream, socket);
      };
    });
  }

  /**
   * Opens a connection, which is closed if the caller loses its permission.
   *
   * @throws ShoalError conflict if nothing listens, forbidden if `host` is not the container's loopback, rate-limited
   */
  connect(caller: Caller, port: number, host = 'localhost'): Promise<Duplex> {
    const { gate, access, records } = this.#deps;
    return gate.enter(caller, 'forwardPort', [`host=${host}`, `port=${port}`], async ({ container }) => {
      const database = readDatabase(records, container.stack, container.app);
      const request = {
        containerId: container.id,
        port,
        isDatabasePort: database !== undefined && databaseEngines[database.engine].port === port,
        tenant: access.tenantOf(caller.actor, container.stack),
      };
      if (!loopbackNames.includes(host) || !Check(Request, request))
        throw new ShoalError('forbidden', msg('ssh.own-ports-only'));
      const { release } = this.#open.take(request.tenant);
      try {
        const stream = await this.#openOn(container.hostId, request);
        const unwatch = gate.watch(caller.actor, [container.stack], () => stream.destroy());
        return stream
          .on('error', () => {})
          .once('close', unwatch)
          .once('close', release);
      } catch (error) {
        release();
        throw error;
      }
    });
  }

  async #openOn(hostId: HostId, request: Request): Promise<Duplex> {
    const { calls } = this.#deps;
    return hostId === calls.hostId ? this.#dial(request) : calls.open(hostId, portStream, request);
  }

  async #dial({ containerId, port, isDatabasePort, tenant }: Request): Promise<Duplex> {
    const { findLocalContainer, portDialer } = this.#deps;
    const container = findLocalContainer(containerId);
    const { engineId, name = containerId } = container ?? {};
    using dialing = new DisposableStack();
    const { release } = dialing.use(this.#relays.take(tenant));
    const way = isDatabasePort ? 'dialAddress' : 'dialLoopback';
    const socket = engineId && (await portDialer[way]({ ...container, name, engineId }, port, deadlineAfter(OPEN_MS)));
    if (!socket) throw new ShoalError('conflict', msg('ssh.port-closed', { container: name, port: String(port) }));
    if (!socket.destroyed) dialing.move();
    return socket.once('close', release);
  }
}
