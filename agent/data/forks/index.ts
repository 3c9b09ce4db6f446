import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { commandHandler } from '../../foundation/catalog/extension-points.ts';
import { sendToAllHosts } from '../../foundation/hosts/send-to-all-hosts.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import type { DeploysModuleDeps } from '../../stacks/deploys/deps.ts';
import { forkSteps } from '../../stacks/deploys/extension-points.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import type { ForksApi } from './api.ts';
import { forkCommands } from './commands.ts';
import { copyData } from './copy-data.ts';
import { removeFork } from './remove-fork.ts';

export const forksModule = {
  commands: forkCommands,
  adds: {
    forkStack: commandHandler('stack.fork'),
    setLimits: commandHandler('fork.set-limits'),
    forkSteps,
  },
};

/** Creates the services that copy a stack with its data, and that remove such a copy. */
export function createForksModule(base: DeploysModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  const { runner } = deps;
  // The planner needs the Compose loader, which most agents never load.
  const planner = () => import('./plan-fork.ts');
  const api: ForksApi = {
    forks: {
      prepare: async (...args) => (await planner()).planFork(deps, ...args),
      command: async (...args) => (await planner()).forkCommand(deps, ...args),
    },
  };
  const adds: Implementations<typeof forksModule.adds> = {
    forkStack: async (command, context) => {
      const { stack: name, team } = command;
      const { actor, signal } = context;
      if (team !== undefined)
        await runner.submit({ kind: 'owner.claim', type: 'stack', name, team }, { actor, signal });
      return runner.submit(command, context);
    },
    setLimits: async (command, context) => {
      const result = await runner.submit(command, context);
      await sendToAllHosts(deps, stackRecords.key(command.stack), context);
      return result;
    },
    forkSteps: { copyData: (step, changes) => copyData(deps, step, changes), remove: (step) => removeFork(deps, step) },
  };
  return { api, adds };
}
