import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { CheckedState, Finding } from '../../../foundation/hosts/extension-points.ts';
import { protectedPortsOf } from './core/allocation.ts';
import { floatingFailureRecords, floatingRecords } from './records.ts';

/** Finds the addresses that do not have exactly one holder, and the ports that an access policy keeps closed. */
export function* findFloatingProblems({ records }: CheckedState, routes: readonly RouteRecord[]): Generator<Finding> {
  for (const { value: failure } of records.listReadable(floatingFailureRecords.prefix())) {
    const { address, state, problem, stack, app } = failure;
    yield { kind: `floating.${state}`, key: address, stack, app, message: fromDetail(problem) };
  }
  for (const { value: record } of records.listReadable(floatingRecords.prefix()))
    for (const { targetPort: port } of protectedPortsOf(record, routes)) {
      const { address, stack, app } = record;
      const message = msg('floating.port-protected', { address, port });
      yield {
        kind: 'route.skipped',
        key: `${address}:${port}`,
        stack,
        app,
        message,
        next: { operation: 'getFloatingAddresses' },
      };
    }
}
