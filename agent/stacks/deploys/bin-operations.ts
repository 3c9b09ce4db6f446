import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { defineOperation, type OperationKind } from '../../foundation/operations/operation-kind.ts';
import { stopOf } from '../../workloads/apps/core/stopped-stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { stackOperationType } from './core/operation-types.ts';
import { cleanUp } from './delete-parts.ts';
import type { StacksDeps } from './deps.ts';
import { stackBuilds } from './extension-points.ts';
import { startStack, stopStack } from './stop-stack.ts';

const stewardKey = ({ stack = '' }: { readonly stack?: string }) => stackRecords.key(stack);

/** Stops a stack that its command has moved to the bin. */
export const binOperation = (deps: StacksDeps): OperationKind =>
  defineOperation(stackOperationType('stack-bin'), {
    stewardKey,
    isReferenced: (view, { id, stack = '' }) => stopOf(view, stack)?.operationId === id,
    plan: () => ['stop-stack'],
    async run(op) {
      await cleanUp(deps, op, () => deps.extensions.one(stackBuilds).cancellations(op.stack), 'cancel-builds');
      await op.step('stop-stack', (step) => stopStack(deps, step, op.stack));
    },
  });

/** Starts a stack that its command has taken out of the bin. It stays out, also if its apps do not become healthy. */
export const undeleteOperation = (deps: StacksDeps): OperationKind =>
  defineOperation(stackOperationType('stack-undelete'), {
    stewardKey,
    isReferenced: (view, { id, stack = '' }) => (stopOf(view, stack)?.operationId ?? id) === id,
    plan: () => ['start-stack'],
    async run(op) {
      const { stack } = op;
      const { takenRoutes: routes = [] } = op.input;
      if (routes.length > 0) op.note(msg('stopped-stacks.routes-taken', { routes }));
      const apps = await op.step('start-stack', (step) => startStack(deps, step, stack));
      if (apps.length > 0)
        throw new ShoalError('container-unhealthy', msg('stopped-stacks.not-healthy', { stack, apps }));
    },
  });
