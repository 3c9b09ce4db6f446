import { createPrivateKey, createPublicKey, randomBytes } from 'node:crypto';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { readIfPresent, writePrivateFile } from '../../../foundation/lib/local-files.ts';
import { readStartError } from '../../../foundation/lib/start-error.ts';
import { isAddress } from '../core/literals.ts';
import { renderPunch } from '../core/nat-rules.ts';
import { type NatSettings, type NetworkState, TUNNEL } from '../core/network-state.ts';
import { parseEndpoint, parseTunnelDump, type TunnelConfig, tunnelChanges } from '../core/tunnel-changes.ts';
import type { TunnelPeerStatus } from '../dataplane.ts';
import { run, runWithPipe } from './run.ts';
import type { TaskFailures } from './task-failures.ts';

/** Written by bin/shoal-wireguard. */
const START_ERROR_PATH = `/run/wireguard/${TUNNEL}.start-error`;
const KEY_BYTES = 32;
/** What precedes an X25519 private key in PKCS #8 (RFC 8410, section 7). */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b656e04220420', 'hex');

/** Does what `wg pubkey` does. Both keys are in base64. */
function publicKeyOf(privateKey: string): string {
  const key = Buffer.concat([PKCS8_PREFIX, Buffer.from(privateKey, 'base64')]);
  const publicKey = createPublicKey(createPrivateKey({ key, format: 'der', type: 'pkcs8' }));
  return publicKey.export({ format: 'der', type: 'spki' }).subarray(-KEY_BYTES).toString('base64');
}

/** The WireGuard interface of this host: its key, port and peers. */
export class Tunnel {
  readonly publicKey: string;
  readonly #privateKey: string;
  readonly #clock: Clock;
  #endpoints: ReadonlyMap<string, string> = new Map();
  /** Undefined until the first round, so that a restart of the service ends no session. */
  #paths: NatSettings['paths'];

  private constructor(privateKey: string, clock: Clock) {
    this.publicKey = publicKeyOf(privateKey);
    this.#privateKey = privateKey;
    this.#clock = clock;
  }

  /** Reads the private key, or creates it on the first start after a reboot. It runs no program, so the service can report a broken `wg`. */
  static async open(keyPath: string, clock: Clock): Promise<Tunnel> {
    let privateKey = (await readIfPresent(keyPath))?.toString();
    if (privateKey === undefined) {
      privateKey = `${randomBytes(KEY_BYTES).toString('base64')}\n`;
      await writePrivateFile(keyPath, privateKey);
    }
    return new Tunnel(privateKey, clock);
  }

  /** Creates the interface if the kernel has WireGuard. Otherwise it returns false, and wireguard-go creates the interface. */
  create(): Promise<boolean> {
    return run('ip', ['link', 'add', TUNNEL, 'type', 'wireguard']).then(
      () => true,
      () => false,
    );
  }

  /** @param endpoints the numeric endpoint of each peer, by public key */
  async sync(state: NetworkState, endpoints: ReadonlyMap<string, string>, failures: TaskFailures): Promise<void> {
    const current = await this.#read();
    const { hostIds = [], paths = {} } = state.nat ?? {};
    const newAttempts = hostIds.filter(
      (id) => paths[id]?.direct && this.#paths && paths[id].direct.sinceMs !== this.#paths[id]?.direct?.sinceMs,
    );
    const targets = newAttempts
      .flatMap((id) => parseEndpoint(paths[id]?.direct?.endpoint) ?? [])
      .filter(({ host }) => isAddress(host));
    if (targets.length > 0)
      await failures.attempt('hole punching', () => run('nft', ['-f', '-'], renderPunch(state.port, targets)));
    const changes = tunnelChanges({
      state,
      current,
      ownKey: this.publicKey,
      endpoints,
      previousEndpoints: this.#endpoints,
      newAttempts,
      nowS: this.#clock.nowMs() / 1_000,
    });
    try {
      // Ubuntu's AppArmor profile lets wg read a pipe, but no file outside /etc/wireguard.
      if (current.publicKey !== this.publicKey)
        await runWithPipe('wg', ['set', TUNNEL, 'private-key', '/dev/stdin'], this.#privateKey);
      if (changes.length > 0) await run('wg', ['set', TUNNEL, ...changes]);
    } catch (error) {
      const reason = messageOfError(error);
      const message = /in use/i.test(String(error))
        ? msg('dataplane.tunnel-rejected', { port: state.port, reason })
        : msg('dataplane.tunnel-not-configured', { reason });
      throw new ShoalError('not-ready', message);
    }
    this.#endpoints = endpoints;
    this.#paths = paths;
  }

  async peers(): Promise<TunnelPeerStatus[]> {
    const { peers } = await this.#read();
    return [...peers].map(([publicKey, { endpoint, handshakeAtS }]) => ({ publicKey, endpoint, handshakeAtS }));
  }

  /** Returns the seconds since the last handshake with the peer that has this subnet, or undefined if there was none. */
  async handshakeAgeS(subnet: string): Promise<number | undefined> {
    const config = await this.#read().catch(() => undefined);
    const atS = config?.peers.values().find(({ subnets }) => subnets.includes(subnet))?.handshakeAtS;
    return atS ? Math.max(0, Math.floor(this.#clock.nowMs() / 1_000) - atS) : undefined;
  }

  async #read(): Promise<TunnelConfig> {
    try {
      return parseTunnelDump(await run('wg', ['show', TUNNEL, 'dump']));
    } catch (error) {
      const output = await readStartError(START_ERROR_PATH);
      const reason = output
        ? msg('dataplane.program-failed', { program: 'wireguard-go', reason: output })
        : messageOfError(error);
      throw new ShoalError('not-ready', msg('dataplane.tunnel-down', { reason }));
    }
  }
}
