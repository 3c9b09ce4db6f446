import type { GossipMessage } from '../../../../agent/foundation/mesh/core/messages.ts';
import type { Admission, Transport } from '../../../../agent/foundation/mesh/transport.ts';
import type { HostId } from '../../../../protocol/ids.ts';

/** A test agent: its transport, and the messages and link events received so far. */
export interface TestAgent {
  readonly hostId: HostId;
  readonly transport: Transport;
  readonly received: { readonly from: HostId; readonly message: GossipMessage }[];
  readonly links: { readonly peer: HostId; readonly state: 'up' | 'down' }[];
}

/** Creates transports of one implementation. */
export interface World {
  /** Creates the identity of a host that is not running yet. */
  newHost(): Promise<HostId>;
  /** Creates a transport for a host. A second one for the same host simulates an agent restart. */
  transport(hostId: HostId): Transport;
  join(from: HostId, address: string, request: Uint8Array): Promise<Uint8Array>;
}

/** A mesh of test agents that share one member list. */
export class Mesh {
  readonly members = new Set<HostId>();
  /** The eviction notice for each evicted host. */
  readonly evictionNotices = new Map<HostId, GossipMessage>();
  readonly workers = new Map<HostId, 'admitted' | 'evicted'>();
  /** The methods that were refused for workers. */
  readonly refused: string[] = [];
  isJoinOpen = false;
  readonly #world: World;
  readonly #addresses = new Map<HostId, readonly string[]>();
  readonly #running = new Set<Transport>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Starts an agent that is a member. */
  async member(): Promise<TestAgent> {
    const hostId = await this.#world.newHost();
    this.members.add(hostId);
    return this.#start(hostId, this.#admission());
  }

  /** Starts a non-member that considers itself a member and knows all addresses. */
  async nonMember(): Promise<TestAgent> {
    const hostId = await this.#world.newHost();
    return this.#start(hostId, { ...this.#admission(), isMember: () => true });
  }

  async worker(): Promise<TestAgent> {
    const agent = await this.nonMember();
    this.workers.set(agent.hostId, 'admitted');
    return agent;
  }

  /** Adds a member that is unreachable. */
  async absent(): Promise<HostId> {
    const hostId = await this.#world.newHost();
    this.members.add(hostId);
    return hostId;
  }

  async restart(agent: TestAgent): Promise<TestAgent> {
    await this.stop(agent);
    return this.#start(agent.hostId, this.#admission());
  }

  async stop(agent: TestAgent): Promise<void> {
    this.#running.delete(agent.transport);
    await agent.transport.stop();
  }

  async stopAll(): Promise<void> {
    await Promise.all([...this.#running].map((transport) => transport.stop()));
  }

  /** Sends a join request to `member`, from `who` or else from a new host. */
  async join(
    member: TestAgent,
    request: Uint8Array,
    who?: HostId,
  ): Promise<{ readonly hostId: HostId; readonly reply: Promise<Uint8Array> }> {
    const hostId = who ?? (await this.#world.newHost());
    const [address] = member.transport.addresses();
    return { hostId, reply: this.#world.join(hostId, `${address}/p2p/${member.hostId}`, request) };
  }

  /** Changes the addresses that other agents dial for this host. */
  relocate(hostId: HostId, addresses: readonly string[]): void {
    this.#addresses.set(hostId, addresses);
  }

  #admission(): Admission {
    return {
      isMember: (hostId) => this.members.has(hostId),
      isJoinOpen: () => this.isJoinOpen,
      addressesOf: (hostId) => this.#addresses.get(hostId) ?? [],
      evictionNotice: (hostId) => this.evictionNotices.get(hostId),
      workers: {
        stateOf: (hostId) => this.workers.get(hostId),
        onRefused: (_, method) => void this.refused.push(method),
      },
    };
  }

  async #start(hostId: HostId, admission: Admission): Promise<TestAgent> {
    const transport = this.#world.transport(hostId);
    const agent: TestAgent = { hostId, transport, received: [], links: [] };
    transport.onMessage((from, message) => agent.received.push({ from, message }));
    transport.onLink((peer, state) => agent.links.push({ peer, state }));
    this.#running.add(transport);
    await transport.start(admission);
    this.#addresses.set(hostId, transport.addresses());
    return agent;
  }
}

/** Waits until the condition holds. Fails after 30 s. */
export async function eventually(condition: () => boolean, what: string): Promise<void> {
  const deadline = performance.now() + 30_000;
  while (!condition()) {
    if (performance.now() > deadline) throw new Error(`never happened: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

export const ping = (seq: number): GossipMessage => ({ type: 'ping', seq, incarnation: 1 });

/** Returns the sequence numbers of the pings received from a peer, in order of arrival. */
export const seqsFrom = (agent: TestAgent, from: HostId): number[] =>
  agent.received.flatMap((entry) => (entry.from === from && entry.message.type === 'ping' ? [entry.message.seq] : []));

export const lastLink = (agent: TestAgent, peer: HostId): 'up' | 'down' | undefined =>
  agent.links.findLast((link) => link.peer === peer)?.state;
