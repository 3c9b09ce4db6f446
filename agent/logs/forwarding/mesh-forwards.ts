import Type from 'typebox';
import { Compile } from 'typebox/compile';
import type { HostId } from '../../../protocol/ids.ts';
import { Name } from '../../../protocol/schemas/common.ts';
import { type LogForward, LogForwardState, logForwardLimits } from '../../../protocol/schemas/log-forward.ts';
import type { Catalog } from '../../catalog/catalog.ts';
import { decodeJson, encodeJson } from '../../catalog/record-body.ts';
import type { SecretCipher } from '../../catalog/secret-cipher.ts';
import type { MeshView } from '../../hosts/mesh-view.ts';
import { queryAllHosts } from '../../hosts/query-all-hosts.ts';
import type { Transport } from '../../mesh/transport.ts';
import type { ForwardPlatform } from '../api.ts';
import { forwardPurpose } from '../core/log-forwards.ts';
import { logForwardRecords } from '../records.ts';
import type { LogForwarding } from './log-forwarding.ts';

/** Who does not answer by then is named as missing. Milliseconds. */
const STATE_MS = 1_500;
const { hostId: _id, hostName: _name, ...progress } = LogForwardState.properties;
const State = Type.Array(Type.Object({ name: Name, ...progress }), { maxItems: 2 * logForwardLimits.forwards });
type State = Type.Static<typeof State>;
const state = Compile(State);

export interface MeshForwardsParts {
  readonly transport: Transport;
  readonly catalog: Pick<Catalog, 'list'>;
  readonly view: Pick<MeshView, 'hosts'>;
  readonly own: LogForwarding;
  readonly cipher: Pick<SecretCipher, 'encrypt'>;
}

/** Where logs go, and how far each host is: hosts are asked when somebody wants to know. */
export class MeshForwards implements ForwardPlatform {
  readonly #parts: MeshForwardsParts;

  constructor(parts: MeshForwardsParts) {
    this.#parts = parts;
    parts.transport.handle('forward.state', async () => encodeJson(stateOf(parts.own)));
  }

  async list(): Promise<readonly LogForward[]> {
    const { catalog, view } = this.#parts;
    const records = catalog.list(logForwardRecords.prefix()).map(({ value }) => value);
    if (records.length === 0) return [];
    const { responses, missing } = await queryAllHosts(view, async (hostId, hostName) => ({
      hostName,
      states: await this.#stateOf(hostId),
    }));
    return records.map(({ sealedHeader, ...shown }) => ({
      ...shown,
      hasSecret: sealedHeader !== undefined,
      hosts: responses
        .flatMap(({ hostId, response: { hostName, states } }) =>
          states.flatMap(({ name, ...rest }) => (name === shown.name ? [{ hostId, hostName, ...rest }] : [])),
        )
        .sort((a, b) => (a.hostName < b.hostName ? -1 : 1)),
      missing: [...missing],
    }));
  }

  names(): readonly string[] {
    return this.#parts.catalog.list(logForwardRecords.prefix()).map(({ value }) => value.name);
  }

  encrypt(headerValue: string, name: string): string {
    return this.#parts.cipher.encrypt(headerValue, forwardPurpose(name));
  }

  async #stateOf(hostId: HostId): Promise<State> {
    const { transport, own } = this.#parts;
    if (hostId === transport.hostId) return stateOf(own);
    const body = await transport.call(hostId, 'forward.state', encodeJson({}), { timeoutMs: STATE_MS });
    return decodeJson<State>(body, (value) => state.Check(value), 'state of log forwards');
  }
}

const stateOf = (own: LogForwarding): State => [...own.progress].map(([name, progress]) => ({ name, ...progress }));
