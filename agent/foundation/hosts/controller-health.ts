import Type from 'typebox';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import { ControllerCheck, FAILURE_DETAIL_MAX } from '../../../protocol/schemas/foundation/controller-failure.ts';
import type { ControllerFailure } from '../lib/controllers/controller.ts';
import type { ControllerRuntime } from '../lib/controllers/controller-runtime.ts';
import type { WorkQueue } from '../lib/controllers/work-queue.ts';
import { counter, gauge, type MetricDefinition } from '../lib/module.ts';
import type { Calls } from '../mesh/calls.ts';
import { defineCall, NoFields, QUERY_MS } from '../mesh/define-call.ts';
import type { MeshView } from './mesh-view.ts';
import { queryAllHosts } from './query-all-hosts.ts';

/** For each controller of a host. */
const LISTED_MAX = 5;
/** For each host. */
const FAILURES_MAX = 100;

const failuresCall = defineCall('controllers.failures', {
  request: NoFields,
  response: Type.Object({ failures: Type.Array(ControllerCheck, { maxItems: FAILURES_MAX }) }),
  timeoutMs: QUERY_MS,
  toWorkers: true,
});

/** Returns the parameters of the messages about a failure. */
export const describeFailure = ({ controller, key, reason }: ControllerFailure, host: string) => ({
  controller: key === '' ? controller : `${controller} (${key})`,
  host,
  reason,
});

/** Serves this host's lasting failures. Returns the function that collects those of all hosts that respond. */
export function serveControllerChecks(runtime: ControllerRuntime, calls: Calls, view: MeshView) {
  calls.serve(failuresCall, () => {
    const hostName = view.nameOf(calls.hostId);
    const lasting = runtime.queues().flatMap(({ failures }) =>
      failures
        .list()
        .filter((each) => each.isLasting)
        .slice(0, LISTED_MAX),
    );
    const failures = lasting.map((failure) => ({
      hostName,
      controller: failure.controller,
      ...toDetail(msg('hosts.controller-failed', describeFailure(failure, hostName)), FAILURE_DETAIL_MAX),
    }));
    return { failures: failures.slice(0, FAILURES_MAX) };
  });
  return async (): Promise<ControllerCheck[]> => {
    const { responses } = await queryAllHosts(view, (hostId) => calls.call(hostId, failuresCall, {}));
    return responses.flatMap(({ response }) => response.failures);
  };
}

export function controllerMetrics(runtime: ControllerRuntime): MetricDefinition[] {
  const each = (read: (queue: WorkQueue) => number) => () =>
    runtime.queues().map((queue) => [{ controller: queue.definition.name }, read(queue)] as const);
  const runs = each((own) => own.runs);
  const errors = each((own) => own.failures.total);
  const failing = each((own) => own.failures.list().length);
  return [
    counter('shoal_controller_runs_total', 'Runs of a controller, for one key each', runs, ['controller']),
    counter('shoal_controller_errors_total', 'Runs of a controller that failed', errors, ['controller']),
    gauge('shoal_controller_failing_keys', 'Keys whose last run failed', failing, ['controller']),
  ];
}
