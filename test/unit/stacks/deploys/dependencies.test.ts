import { expect, it } from 'vitest';
import { isMet } from '../../../../agent/stacks/deploys/core/dependencies.ts';
import type { AppProgress } from '../../../../agent/stacks/deploys/core/progress.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';

it.each([
  ['create', 'started', true],
  ['create', 'healthy', false],
  ['update', 'started', false],
] as const)('%s: a container that runs but is not ready counts as %s: %s', (change, condition, expected) => {
  const step: AppProgress = { name: 'db', change, state: 'running', attempts: 1, operationIds: ['op' as OperationId] };
  const container = { operationId: 'op', phase: 'running', ready: false, health: 'none' } as ContainerState;
  expect(isMet({ app: 'db', condition }, step, [container], false)).toBe(expected);
  expect(isMet({ app: 'db', condition }, step, [container], true)).toBe(false);
});
