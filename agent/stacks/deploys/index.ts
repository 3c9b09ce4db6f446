import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { isStackOperation } from '../../../protocol/schemas/foundation/operation.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { commandCheck, commandPreparation } from '../../foundation/catalog/extension-points.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { operationPresenter } from '../../foundation/operations/extension-points.ts';
import { stackEmptyCheck } from '../../workloads/apps/extension-points.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import type { StacksApi } from './api.ts';
import { checkNotDeploying, checkNotEdited } from './check-edits.ts';
import { checkReleaseCommandNotSkipped } from './check-release-command.ts';
import { stackCommands } from './commands.ts';
import { othersOf } from './core/others.ts';
import type { DeploysModuleDeps } from './deps.ts';
import { diffRevision, diffStacks, listOverrides } from './overrides.ts';
import { dependenciesOf, presentOperation, presentStack } from './present.ts';
import { chunkRecords, settingsRecords } from './records.ts';
import { stackRoutes } from './routes.ts';
import { exportSource, settingsCommand } from './source/load-stack.ts';
import { sourceRoutes } from './source/routes.ts';
import { readableChanges } from './source/stored-source.ts';
import { defineStackControllers } from './stack-controllers.ts';
import { StackPlanner } from './stack-planner.ts';

export const deploysModule = {
  records: [chunkRecords, settingsRecords],
  commands: stackCommands,
  routes: [stackRoutes, sourceRoutes],
  adds: {
    releaseNotSkipped: commandCheck('app.deploy'),
    stackNotEdited: commandCheck('stack.deploy'),
    stackNotDeploying: commandPreparation,
    stackHasNoSavedSettings: stackEmptyCheck,
    operationPresenter,
  },
};

/** Creates the services that plan stacks and deploy them in dependency order. */
export function createDeploysModule(base: DeploysModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  const planner = new StackPlanner(deps);
  defineStackControllers(deps);
  const api: StacksApi = {
    stacks: {
      list: () => deps.records.list(stackRecords.prefix()).map(({ value }) => presentStack(deps, value)),
      get(name) {
        const stored = deps.catalog.get(stackRecords.key(name));
        const others = othersOf(deps.records, name);
        const acceptedNeeds = [...(readableChanges(deps, name)?.acceptedNeeds ?? [])];
        const details = { others, ...(acceptedNeeds.length > 0 && { acceptedNeeds }) };
        return stored && { item: { ...presentStack(deps, stored.value), ...details }, revision: stored.revision };
      },
      plan: (...args) => planner.plan(...args),
      deployCommand: (...args) => planner.deployCommand(...args),
      source: (...args) => exportSource(deps, ...args),
      settingsCommand: (...args) => settingsCommand(deps, ...args),
      overrides: (name) => listOverrides(deps, name),
      compare: (...args) => diffStacks(deps, ...args),
      diffRevision: (...args) => diffRevision(deps, ...args),
      planRollback: (...args) => planner.planRollback(...args),
      rollbackCommand: (...args) => planner.rollbackCommand(...args),
    },
  };
  const dependenciesOfApp = (stack: string, app: string): readonly string[] =>
    dependenciesOf(deps, stack).get(app) ?? [];
  const adds: Implementations<typeof deploysModule.adds> = {
    releaseNotSkipped: (command) => checkReleaseCommandNotSkipped(deps, command),
    stackNotEdited: (command) => checkNotEdited(deps, command),
    stackNotDeploying: async (command, context) => checkNotDeploying(deps, command, context),
    stackHasNoSavedSettings: (stack) => {
      if (deps.records.get(settingsRecords.key(stack)) !== undefined)
        throw new ShoalError('conflict', msg('sources.stack-not-empty', { stack }));
    },
    operationPresenter: (record) => (isStackOperation(record) ? presentOperation(deps, record) : undefined),
  };
  return { services: { dependenciesOfApp }, api, adds };
}
