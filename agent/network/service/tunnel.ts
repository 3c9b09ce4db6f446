import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../lib/clock.ts';
import { readIfPresent, writePrivateFile } from '../../lib/local-files.ts';
import { type NetworkState, TUNNEL } from '../core/network-state.ts';
import { parseTunnelDump, type TunnelConfig, tunnelChanges } from '../core/tunnel-changes.ts';
import { run } from './run.ts';

/** The WireGuard interface of this host: its key, port and peers. */
export class Tunnel {
  readonly #key: { readonly publicKey: string; readonly path: string };
  readonly #clock: Clock;
  #endpoints: ReadonlyMap<string, string> = new Map();

  private constructor(publicKey: string, path: string, clock: Clock) {
    this.#key = { publicKey, path };
    this.#clock = clock;
  }

  /** Reads the private key, or creates it on the first start after a reboot. */
  static async open(keyPath: string, clock: Clock): Promise<Tunnel> {
    let privateKey = (await readIfPresent(keyPath))?.toString();
    if (privateKey === undefined) {
      privateKey = await run('wg', ['genkey']);
      await writePrivateFile(keyPath, privateKey);
    }
    return new Tunnel((await run('wg', ['pubkey'], privateKey)).trim(), keyPath, clock);
  }

  get publicKey(): string {
    return this.#key.publicKey;
  }

  /** Creates the interface if the kernel has WireGuard. Otherwise it returns false, and wireguard-go creates the interface. */
  create(): Promise<boolean> {
    return run('ip', ['link', 'add', TUNNEL, 'type', 'wireguard']).then(
      () => true,
      () => false,
    );
  }

  /** @param endpoints the numeric endpoint of each peer, by public key */
  async sync(state: NetworkState, endpoints: ReadonlyMap<string, string>): Promise<void> {
    const changes = tunnelChanges({
      state,
      current: await this.#read(),
      key: this.#key,
      endpoints,
      previousEndpoints: this.#endpoints,
      nowS: this.#clock.nowMs() / 1_000,
    });
    try {
      if (changes.length > 0) await run('wg', ['set', TUNNEL, ...changes]);
    } catch (error) {
      const reason = messageOfError(error);
      throw new ShoalError('not-ready', msg('dataplane.tunnel-rejected', { port: state.port, reason }));
    }
    this.#endpoints = endpoints;
  }

  /** Returns the seconds since the last handshake with the peer that has this subnet, or undefined if there was none. */
  async handshakeAgeS(subnet: string): Promise<number | undefined> {
    const config = await this.#read().catch(() => undefined);
    const atS = config?.peers.values().find(({ allowedIps }) => allowedIps === subnet)?.handshakeAtS;
    return atS ? Math.max(0, Math.floor(this.#clock.nowMs() / 1_000) - atS) : undefined;
  }

  async #read(): Promise<TunnelConfig> {
    try {
      return parseTunnelDump(await run('wg', ['show', TUNNEL, 'dump']));
    } catch (error) {
      throw new ShoalError('not-ready', msg('dataplane.tunnel-down', { reason: messageOfError(error) }));
    }
  }
}
