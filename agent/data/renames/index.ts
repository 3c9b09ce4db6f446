import Type from 'typebox';
import { msg } from '../../../protocol/messages/message.ts';
import { RenamePlan, RenameRequest } from '../../../protocol/schemas/data/stack-rename.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { commandCheck } from '../../foundation/catalog/extension-points.ts';
import { actorOf } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { operationKind } from '../../foundation/operations/extension-points.ts';
import type { DeploysModuleDeps } from '../../stacks/deploys/deps.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { startRename } from './core/renames.ts';
import { planRename } from './plan-rename.ts';
import { checkHosts, defineRename } from './rename-stack.ts';

/** What routes use of the renames module. */
interface RenamesApi {
  /** Computes what a rename would change. @throws ShoalError the refusal that the rename would get */
  planRename(stack: string, name: string, context: PlanContext): Promise<RenamePlan>;
}

const renameCommand = defineCommand('stack.rename', {
  route: {
    id: 'renameStack',
    at: 'POST /v1/stacks/:stack/rename',
    on: 'stack',
    tag: 'stacks',
    summary: 'Rename a stack',
    description: 'It stops the stack and starts it again, and copies no data.',
    body: RenameRequest,
    example: { name: 'store' },
    returns: { 202: Operation },
  },
  resource: ({ stack }) => ({ type: 'stack', stack }),
  stewardKey: ({ stack }) => stackRecords.key(stack),
  references: ({ stack, name }) => [stackRecords.key(stack), stackRecords.key(name), ownerRecords.key('stack', name)],
  decide: startRename,
  event: ({ stack, name }) => ({
    kind: 'stack.rename',
    message: msg('operation-kinds.stack-rename', { stack, name }),
    stack,
  }),
});

const renameRoutes = defineRoutes<RenamesApi>('stacks', (api, { platform }) => {
  api.post('/v1/stacks/:stack/rename/plan', {
    id: 'planStackRename',
    needs: ['stack.rename', 'stack'],
    config: { isNoCommand: true },
    summary: 'Plan the rename of a stack',
    description: 'A dry run of `renameStack`. It names the places that contain an old name, and shows no values.',
    params: Type.Object({ stack: Name }),
    body: RenameRequest,
    example: { name: 'store' },
    returns: RenamePlan,
    handle: (request) =>
      platform.planRename(request.params.stack, request.body.name, { actor: actorOf(request), signal: request.signal }),
  });
});

export const renamesModule = {
  commands: [renameCommand],
  routes: [renameRoutes],
  adds: { hostsAllowRename: commandCheck('stack.rename'), rename: operationKind('stack-rename') },
};

/** Creates the services that give a stack another name. */
export function createRenamesModule(base: DeploysModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  const api: RenamesApi = { planRename: (...args) => planRename(deps, ...args) };
  const adds: Implementations<typeof renamesModule.adds> = {
    hostsAllowRename: ({ stack }) => checkHosts(deps, stack),
    rename: defineRename(deps),
  };
  return { api, adds };
}
