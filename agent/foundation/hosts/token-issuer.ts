import { createHash, randomBytes } from 'node:crypto';
import { ShoalError } from '../../../protocol/errors.ts';
import { encodeJoinToken } from '../../../protocol/foundation/token.ts';
import type { HostId, MeshId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Token } from '../../../protocol/schemas/foundation/join-token.ts';
import { DEFAULT_NETWORK_RANGE } from '../../../protocol/schemas/traffic/network.ts';
import type { CommandContext, CommandResult } from '../catalog/api.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { CommandRunner } from '../catalog/command-runner.ts';
import { directAddresses } from './core/host-addresses.ts';
import type { MeshView } from './mesh-view.ts';
import { networkSettingsRecord, tokenRecords } from './records.ts';

/** The maximum number of member addresses in a token. A joining host needs only one that responds. */
const MAX_ADDRESSES = 8;

export interface TokenIssuerDeps {
  readonly meshId: MeshId;
  readonly hostId: HostId;
  readonly runner: Pick<CommandRunner, 'submit'>;
  readonly catalog: Pick<Catalog, 'get'>;
  readonly view: MeshView;
  readonly addresses: () => readonly string[];
}

/** Creates join tokens. The secret is generated here and returned once. The catalog stores only its hash. */
export class TokenIssuer {
  readonly #deps: TokenIssuerDeps;

  constructor(deps: TokenIssuerDeps) {
    this.#deps = deps;
  }

  async create(command: CommandOf<'token.create'>, context: CommandContext): Promise<CommandResult> {
    const { catalog, runner } = this.#deps;
    const secret = randomBytes(32);
    const tokenSecretHash = createHash('sha256').update(secret).digest('hex');
    const result = await runner.submit(command, { ...context, tokenSecretHash });
    const record = result.body as Token;
    // A replayed result is still valid if it has this secret: an earlier attempt of this call was stored, but its response was lost.
    const stored = catalog.get(tokenRecords.key(record.id))?.value;
    if (result.replayed && stored?.secretHash !== tokenSecretHash) {
      throw new ShoalError('conflict', msg('hosts.token-already-created', { id: record.id }));
    }
    return { ...result, replayed: false, body: { ...record, token: this.encode(record, secret) } };
  }

  /** Returns the complete token for a record and its secret, with the current addresses of members. */
  encode(record: Token, secret: Uint8Array): string {
    const { catalog, meshId } = this.#deps;
    return encodeJoinToken(
      {
        meshId,
        tokenId: record.id,
        secret,
        addresses: this.#addresses(),
        expiresAtMs: Date.parse(record.expiresAt),
        networkRange: catalog.get(networkSettingsRecord.key())?.value.range ?? DEFAULT_NETWORK_RANGE,
      },
      record.worker ? 'worker' : undefined,
    );
  }

  /**
   * Returns this member's addresses, then those of other members, so that the token still works if this one is down. Hosts behind NAT
   * are left out, unless there is no other.
   */
  #addresses(): string[] {
    const { view, hostId, addresses } = this.#deps;
    const dialled = (id: HostId, own: readonly string[]) =>
      directAddresses(view.reachabilityOf(id), own, undefined).map((address) => `${address}/p2p/${id}`);
    const others = view
      .aliveIds()
      .flatMap((id) => (id === hostId ? [] : dialled(id, view.addressesOf(id)).slice(0, 1)));
    const all = [...dialled(hostId, addresses()), ...others];
    return (all.length > 0 ? all : addresses().map((address) => `${address}/p2p/${hostId}`)).slice(0, MAX_ADDRESSES);
  }
}
