import type { OperationId } from '../../protocol/ids.ts';
import type { Stack } from '../../protocol/schemas/stacks/stack.ts';
import type { FakePlatform } from './platform-fake.ts';

const operationIdOf = (revision: number) => `op_${String(revision).padStart(26, '2')}` as OperationId;

/** The latest operation of the sample stack. */
export const stackOperationId = operationIdOf(2);

/** Adds the stack `shop`, which has two revisions, two apps and a job. */
export function addSampleStack(mesh: FakePlatform): void {
  const createdAt = new Date(Date.now() - 3_600_000).toISOString();
  mesh.allStacks.push({
    id: 'shop',
    name: 'shop',
    status: 'degraded',
    createdAt,
    expiresAt: new Date(Date.now() + 7 * 3_600_000).toISOString(),
    operationId: stackOperationId,
    revisions: [1, 2].map((number) => ({ number, operationId: operationIdOf(number), createdAt, createdBy: 'admin' })),
    apps: (
      [
        { name: 'db', mode: 'replicated', image: 'postgres:17', replicas: 1, ready: 1, urls: ['tcp://10.0.0.1:5432'] },
        { name: 'migrate', mode: 'job', image: 'shop/web:1', replicas: 0, ready: 0, runState: 'succeeded', urls: [] },
        {
          name: 'web',
          mode: 'replicated',
          image: 'shop/web:1',
          replicas: 3,
          ready: 2,
          dependsOn: ['db', 'migrate'],
          urls: ['https://shop.example.com'],
        },
      ] satisfies Omit<Stack['apps'][number], 'isFromSource'>[]
    ).map((app) => ({ ...app, isFromSource: true })),
  });
}
