import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { LogForwardState, logForwardLimits } from '../../../../protocol/schemas/inspection/log-forward.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import { hostsThatRan, queryAllHosts } from '../../../foundation/hosts/query-all-hosts.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import { defineCall, NoFields, QUERY_MS } from '../../../foundation/mesh/define-call.ts';
import type { LogsApi } from '../api.ts';
import type { LogForwarding } from './log-forwarding.ts';

const { hostId: _id, hostName: _name, ...progress } = LogForwardState.properties;
const State = Type.Array(Type.Object({ name: Name, ...progress }), { maxItems: 2 * logForwardLimits.forwards });
const stateCall = defineCall('forward.state', {
  request: NoFields,
  response: State,
  timeoutMs: QUERY_MS,
  toWorkers: true,
});

interface ForwardProgressDeps {
  readonly calls: Calls;
  readonly view: Pick<MeshView, 'hosts' | 'hasRun'>;
  readonly own: LogForwarding;
}

/** Tells other hosts this host's progress, and returns the function that collects theirs. Progress is not gossiped. */
export function serveForwardProgress({ calls, view, own }: ForwardProgressDeps): LogsApi['withForwardProgress'] {
  calls.serve(stateCall, () => [...own.progress].map(([name, progress]) => ({ name, ...progress })));
  return async (forwards) => {
    const { responses, missing } = await queryAllHosts(hostsThatRan(view, {}), async (hostId, hostName) => ({
      hostName,
      states: await calls.call(hostId, stateCall, {}),
    }));
    return forwards.map((forward) => ({
      ...forward,
      hosts: responses
        .flatMap(({ hostId, response: { hostName, states } }) =>
          states.flatMap(({ name, ...rest }) => (name === forward.name ? [{ ...rest, hostId, hostName }] : [])),
        )
        .sort((a, b) => (a.hostName < b.hostName ? -1 : 1)),
      missing: [...missing],
    }));
  };
}
