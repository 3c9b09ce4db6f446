import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { PowerRequest, PowerVerb } from '../../../../protocol/schemas/stacks/stack-power.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { isStoppedByUser } from '../../../../protocol/workloads/stopped-replicas.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { databaseOf } from '../core/database-parts.ts';
import { powerOrderOf } from '../core/power.ts';
import { deploysOf } from '../core/push-states.ts';
import { startOrderOf } from '../core/start-order.ts';
import type { StacksDeps } from '../deps.ts';
import { dependenciesOf } from '../present.ts';
import { containersOf, healthOf } from '../stop-stack.ts';

type PowerCommand = CommandOf<`stack.${PowerVerb}`>;

const hasReplicas = (app: App): boolean =>
  app.state === 'active' && !isJob(app) && app.deployments.some(({ replicas }) => replicas > 0);

/**
 * Returns the command that starts, stops or restarts a stack, or the apps that the request names. Other stacks may use a database,
 * so one is interrupted only if it is named.
 *
 * @throws ShoalError not-found, or conflict if there is nothing to act on
 */
export function powerCommand(deps: StacksDeps, stack: string, verb: PowerVerb, request: PowerRequest): PowerCommand {
  const { records } = deps;
  if (readStack(records, stack) === undefined) throw new ShoalError('not-found', msg('stacks.not-found', { stack }));
  const all = records.list(appRecords.prefix(stack)).map(({ value }) => value);
  if (all.length === 0 && request.apps === undefined) {
    const hasTried = deploysOf(records, stack)[0]?.state === 'failed';
    throw new ShoalError('conflict', msg(hasTried ? 'stopped-stacks.not-deployed' : 'stopped-stacks.empty', { stack }));
  }
  const unknown = request.apps?.find((app) => !all.some(({ name }) => name === app));
  if (unknown !== undefined) throw new ShoalError('not-found', msg('stopped-stacks.no-app', { stack, app: unknown }));

  const named = all.filter(hasReplicas).flatMap(({ name }) => ((request.apps?.includes(name) ?? true) ? name : []));
  const keepsDatabases = request.apps === undefined && verb !== 'start';
  const keptDatabases = keepsDatabases ? named.filter((name) => databaseOf(records, stack, 'app', name)) : [];
  const chosen = named.filter((name) => !keptDatabases.includes(name));
  if (chosen.length === 0) {
    const [database] = keptDatabases;
    const why = database
      ? msg('stopped-stacks.databases-kept', { stack, databases: keptDatabases, verb, database })
      : msg('stopped-stacks.no-replicas', { stack });
    throw new ShoalError('conflict', why);
  }

  const startOrder = startOrderOf(records, stack, dependenciesOf(deps, stack));
  const isUp = (name: string) =>
    healthOf(deps, stack, name) === 'healthy' && !containersOf(deps, stack, name).some(isStoppedByUser);
  return { kind: `stack.${verb}`, stack, groups: powerOrderOf(verb, startOrder, chosen, isUp), keptDatabases };
}
