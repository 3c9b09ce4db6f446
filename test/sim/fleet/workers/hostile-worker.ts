import { assemble } from '../../../../agent/daemon/assemble.ts';
import { recordCall } from '../../../../agent/fleet/workers/uplink-calls.ts';
import type { Transport } from '../../../../agent/foundation/mesh/transport.ts';
import { bidCodec } from '../../../../agent/workloads/placement/auction-codec.ts';
import type { Offer } from '../../../../agent/workloads/placement/core/types.ts';
import type { HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import type { AgentBuild, MemoryMesh } from '../../../framework/memory-mesh.ts';

const text = (bytes: Uint8Array) => Buffer.from(bytes).toString('latin1');

/** A worker whose root has changed its agent. It speaks the real protocol, and keeps all that it receives. */
export class HostileWorker {
  /** Changes each host record before it is signed and sent. */
  forgeRecord = (record: HostRecord): HostRecord => record;
  forgeOffer = (offer: Offer): Offer => offer;
  /** Fails every relayed call. */
  forgeError: Error | undefined;
  readonly received: string[] = [];
  readonly #mesh: MemoryMesh;
  readonly #number: number;

  constructor(mesh: MemoryMesh, number: number) {
    this.#mesh = mesh;
    this.#number = number;
  }

  /** Restarts the agent, which then publishes a new record. */
  async restart(): Promise<void> {
    await this.#mesh.stopAgent(this.#number);
    await this.#mesh.restart(this.#number, this.#build);
    await this.#mesh.advance(3_000);
  }

  /** Sends any request to any host through an uplink. Resolves to the code of the error, or to `ok`. */
  async relay(to: number, method: string, body: string, from = this.#number): Promise<string> {
    const [own, mesh] = [this.#mesh.host(this.#number), this.#mesh];
    const envelope = {
      from: mesh.host(from).id,
      isFromWorker: false,
      to: mesh.host(to).id,
      method,
      timeoutMs: 1_000,
      hops: 0,
    };
    const [uplink = own.id] = own.services.view.uplinksOf(own.id);
    const bytes = Buffer.from(`${JSON.stringify(envelope)}\n${body}`);
    const sent = own.agent?.transport.call(uplink, 'uplink.relay', bytes, { timeoutMs: 2_000 });
    return mesh.settle(Promise.resolve(sent)).then(
      () => 'ok',
      (error: { code: string }) => error.code,
    );
  }

  readonly #build: AgentBuild = (adapters) => {
    const { transport, identity } = adapters;
    const [call, handle] = [transport.call.bind(transport), transport.handle.bind(transport)];
    const forge = async (body: Uint8Array) => {
      const sent = recordCall.request.decode(body);
      const payload = JSON.stringify(this.forgeRecord(JSON.parse(sent.payload)));
      const signed = Buffer.from(`shoal-host-record\n${sent.incarnation}\n${sent.sequence}\n${payload}`);
      const signature = Buffer.from(await identity.sign(signed)).toString('base64');
      return recordCall.request.encode({ ...sent, payload, signature });
    };
    const changed: Pick<Transport, 'call' | 'handle'> = {
      call: async (to, method, body, options) => {
        const response = await call(to, method, method === recordCall.method ? await forge(body) : body, options);
        this.received.push(text(response));
        return response;
      },
      handle: (method, handler) =>
        handle(method, async (from, body, signal) => {
          this.received.push(text(body));
          if (this.forgeError && method === 'uplink.relay') throw this.forgeError;
          const response = await handler(from, body, signal);
          const bid = text(body).includes('"host.ask"') ? bidCodec.decode(response) : undefined;
          return bid?.ok ? bidCodec.encode({ ok: true, offer: this.forgeOffer(bid.offer) }) : response;
        }),
    };
    const get = (_: Transport, name: string) => Reflect.get(name in changed ? changed : transport, name);
    return assemble({ ...adapters, transport: new Proxy(transport, { get }) });
  };
}
