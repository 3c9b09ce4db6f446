import type { Connection } from '@libp2p/interface';
import type { HostId, MeshId } from '../../../../protocol/ids.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import { hostInAddress } from '../core/host-in-address.ts';
import type { Admission, NatTransport } from '../transport.ts';
import { globalIpv6, interfaceAddresses } from './addresses.ts';
import { type Connections, endConnection } from './connections.ts';
import type { Gossip } from './gossip.ts';
import { identifyHost } from './identify-host.ts';
import { HANDSHAKE_MS } from './node.ts';
import { protocolStrings } from './protocols.ts';

/** How long a ping may go unanswered before a second connection is dialled. A member is declared dead about 3 s later. */
const SILENT_MS = 750;

export interface Libp2pNatDeps {
  readonly meshId: MeshId;
  readonly clock: Clock;
  readonly log: Log;
  /** Returns undefined while the transport is stopped. */
  running(): { readonly admission: Admission; readonly connections: Connections; readonly gossip: Gossip } | undefined;
  /** Reports that `kept` has changed. */
  onKeep(): void;
}

const remoteOf = ({ remoteAddr }: Connection) => hostInAddress(remoteAddr.toString());

/** Implements `NatTransport` on libp2p's connections. */
export class Libp2pNat implements NatTransport {
  readonly interfaces = interfaceAddresses;
  readonly globalIpv6 = () => globalIpv6();
  readonly identify = (address: string) => identifyHost(address).catch(() => undefined);
  readonly #deps: Libp2pNatDeps;
  /** The peers that have sent nothing since they were pinged, each with the function that cancels its redial. */
  readonly #silent = new Map<HostId, () => void>();
  #kept: readonly HostId[] | undefined;

  constructor(deps: Libp2pNatDeps) {
    this.#deps = deps;
  }

  get kept(): readonly HostId[] {
    return this.#kept ?? [];
  }

  keep(peers: readonly HostId[] | undefined): void {
    this.#kept = peers;
    this.#deps.onKeep();
  }

  sourceOf(peer: HostId): string | undefined {
    const all = this.#deps.running()?.connections.all(peer) ?? [];
    const connection = all.findLast(({ direction }) => direction === 'inbound') ?? all.at(-1);
    return connection && remoteOf(connection);
  }

  async connectOut(peer: HostId): Promise<void> {
    const running = this.#deps.running();
    const all = running?.connections.all(peer) ?? [];
    const target = hostInAddress(running?.admission.addressesOf(peer)[0] ?? '');
    // Without any connection, the next call dials one.
    if (all.length === 0 || all.some((each) => each.direction === 'outbound' || remoteOf(each) === target)) return;
    await this.#dialAgain(peer);
  }

  pinged(peer: HostId): void {
    if (this.#kept === undefined || this.#silent.has(peer)) return;
    const cancel = this.#deps.clock.after(SILENT_MS, () => void this.#replace(peer, cancel));
    this.#silent.set(peer, cancel);
  }

  heard(peer: HostId): void {
    this.#silent.get(peer)?.();
    this.#silent.delete(peer);
  }

  /** Ends the old connections only if a new one works while they stay silent. A slow link or a busy peer delays both alike. */
  async #replace(peer: HostId, silence: () => void): Promise<void> {
    const running = this.#deps.running();
    const old = running?.connections.all(peer) ?? [];
    const isReplaced = old.length > 0 && (await this.#dialAgain(peer));
    if (this.#silent.get(peer) !== silence) return;
    this.#silent.delete(peer);
    if (!isReplaced) return;
    this.#deps.log.info({ peer }, 'replaced a silent connection: the router has dropped it or changed its address');
    for (const connection of old) endConnection(connection, 'replaced');
    running?.gossip.disconnected(peer);
    running?.gossip.open(peer);
  }

  /** Returns true once the peer has accepted the new connection, which only a round trip on it shows. */
  async #dialAgain(peer: HostId): Promise<boolean> {
    const connection = await this.#deps.running()?.connections.dialAgain(peer);
    const signal = AbortSignal.timeout(HANDSHAKE_MS);
    const stream = await connection?.newStream(protocolStrings(this.#deps.meshId, 'call'), { signal }).catch(() => {});
    stream?.abort(new Error('the connection works'));
    return stream !== undefined;
  }
}
