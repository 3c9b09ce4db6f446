import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import {
  type LogForward,
  LogForwardState,
  logForwardLimits,
} from '../../../../protocol/schemas/inspection/log-forward.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import type { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import { hostsThatRan, queryAllHosts } from '../../../foundation/hosts/query-all-hosts.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import { defineCall, NoFields, QUERY_MS } from '../../../foundation/mesh/define-call.ts';
import type { ForwardPlatform } from '../api.ts';
import { forwardPurpose } from '../core/log-forwards.ts';
import { logForwardRecords } from '../records.ts';
import type { LogForwarding } from './log-forwarding.ts';

const { hostId: _id, hostName: _name, ...progress } = LogForwardState.properties;
const State = Type.Array(Type.Object({ name: Name, ...progress }), { maxItems: 2 * logForwardLimits.forwards });
const stateCall = defineCall('forward.state', {
  request: NoFields,
  response: State,
  timeoutMs: QUERY_MS,
  toWorkers: true,
});

export interface MeshForwardsDeps {
  readonly calls: Calls;
  readonly catalog: Pick<Catalog, 'list'>;
  readonly view: Pick<MeshView, 'hosts' | 'hasRun'>;
  readonly own: LogForwarding;
  readonly cipher: Pick<SecretCipher, 'encrypt'>;
}

/** Lists the log forwards with their progress on each host. Progress is not gossiped, so each request queries the hosts. */
export class MeshForwards implements ForwardPlatform {
  readonly #deps: MeshForwardsDeps;

  constructor(deps: MeshForwardsDeps) {
    this.#deps = deps;
    deps.calls.serve(stateCall, () => [...deps.own.progress].map(([name, progress]) => ({ name, ...progress })));
  }

  async list(): Promise<readonly LogForward[]> {
    const { catalog, view, calls } = this.#deps;
    const records = catalog.list(logForwardRecords.prefix()).map(({ value }) => value);
    if (records.length === 0) return [];
    const { responses, missing } = await queryAllHosts(hostsThatRan(view, {}), async (hostId, hostName) => ({
      hostName,
      states: await calls.call(hostId, stateCall, {}),
    }));
    return records.map(({ sealedHeader, ...record }) => ({
      ...record,
      hasSecret: sealedHeader !== undefined,
      hosts: responses
        .flatMap(({ hostId, response: { hostName, states } }) =>
          states.flatMap(({ name, ...rest }) => (name === record.name ? [{ ...rest, hostId, hostName }] : [])),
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
}
