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

/** A host that does not respond within this time is listed as missing. */
const STATE_TIMEOUT_MS = 1_500;
const { hostId: _id, hostName: _name, ...progress } = LogForwardState.properties;
const State = Type.Array(Type.Object({ name: Name, ...progress }), { maxItems: 2 * logForwardLimits.forwards });
type State = Type.Static<typeof State>;
const state = Compile(State);

export interface MeshForwardsDeps {
  readonly transport: Transport;
  readonly catalog: Pick<Catalog, 'list'>;
  readonly view: Pick<MeshView, 'hosts'>;
  readonly own: LogForwarding;
  readonly cipher: Pick<SecretCipher, 'encrypt'>;
}

/** Lists the log forwards with their progress on each host. Progress is not gossiped, so each request queries the hosts. */
export class MeshForwards implements ForwardPlatform {
  readonly #deps: MeshForwardsDeps;

  constructor(deps: MeshForwardsDeps) {
    this.#deps = deps;
    deps.transport.handle('forward.state', async () => encodeJson(stateOf(deps.own)));
  }

  async list(): Promise<readonly LogForward[]> {
    const { catalog, view } = this.#deps;
    const records = catalog.list(logForwardRecords.prefix()).map(({ value }) => value);
    if (records.length === 0) return [];
    const { responses, missing } = await queryAllHosts(view, async (hostId, hostName) => ({
      hostName,
      states: await this.#stateOf(hostId),
    }));
    return records.map(({ sealedHeader, ...record }) => ({
      ...record,
      hasSecret: sealedHeader !== undefined,
      hosts: responses
        .flatMap(({ hostId, response: { hostName, states } }) =>
          states.flatMap(({ name, ...rest }) => (name === record.name ? [{ hostId, hostName, ...rest }] : [])),
        )
        .sort((a, b) => (a.hostName < b.hostName ? -1 : 1)),
      missing: [...missing],
    }));
  }

  names(): readonly string[] {
    return this.#deps.catalog.list(logForwardRecords.prefix()).map(({ value }) => value.name);
  }

  encrypt(headerValue: string, name: string): string {
    return this.#deps.cipher.encrypt(headerValue, forwardPurpose(name));
  }

  async #stateOf(hostId: HostId): Promise<State> {
    const { transport, own } = this.#deps;
    if (hostId === transport.hostId) return stateOf(own);
    const body = await transport.call(hostId, 'forward.state', encodeJson({}), { timeoutMs: STATE_TIMEOUT_MS });
    return decodeJson<State>(body, (value) => state.Check(value), 'state of log forwards');
  }
}

const stateOf = (own: LogForwarding): State => [...own.progress].map(([name, progress]) => ({ name, ...progress }));
