import type { OperationId } from '../../protocol/ids.ts';
import type { Deploy } from '../../protocol/schemas/stacks/deploy.ts';
import type { Stack } from '../../protocol/schemas/stacks/stack.ts';
import type { FakePlatform } from './platform-fake.ts';

const operationIdOf = (deploy: number) => `op_${String(deploy).padStart(26, '2')}` as OperationId;

/** The latest operation of the sample stack. */
export const stackOperationId = operationIdOf(2);

/** Adds the stack `shop`, which has two deploys, two apps and a job. */
export function addSampleStack(mesh: FakePlatform): void {
  const createdAt = new Date(Date.now() - 3_600_000).toISOString();
  const deployOf = (number: number): Deploy => ({
    number,
    id: operationIdOf(number),
    operationId: operationIdOf(number),
    cause: 'user',
    state: 'succeeded',
    createdAt,
    createdBy: 'admin',
    isRetained: true,
    notices: [],
    builds: [],
  });
  mesh.allStacks.push({
    id: 'shop',
    name: 'shop',
    health: 'degraded',
    status: 'deployed',
    createdAt,
    expiresAt: new Date(Date.now() + 7 * 3_600_000).toISOString(),
    operationId: stackOperationId,
    deploy: deployOf(2),
    deploys: [deployOf(2), deployOf(1)],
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
      ] satisfies Omit<Stack['apps'][number], 'isFromSource' | 'health'>[]
    ).map((app) => ({ ...app, isFromSource: true, health: app.ready < app.replicas ? 'degraded' : 'healthy' })),
  });
}
