import { expect, it } from 'vitest';
import { startStackCli } from '../../../framework/stack-cli.ts';
import { drain, onEngines } from '../../framework/agent-scenario.ts';

const { mesh, cli } = await startStackCli(3, { hasPublicAddresses: true });
const TTL_MS = 30_000;

const isOffered = (number: number) =>
  mesh
    .host(1)
    .dataplane.model?.local.publicDns?.ingressHosts.some(
      ({ hostId, isDraining }) => hostId === mesh.host(number).id && !isDraining,
    );
const runsOn = (number: number) => onEngines(mesh, 'web', [mesh.host(number)]).length > 0;

it('ends a drain without waiting while there is no zone', async () => {
  await cli('deploy shop/web --image test:1 --mode global');
  const id = await drain(mesh, 1, 3);
  await mesh.until('the end of the drain', () => mesh.host(1).platform.operation(id)?.state === 'succeeded', 10_000);
  await cli('host uncordon h3');
});

it('ends a drain only when the TTL has passed, and does not wait again in the shutdown', async () => {
  await cli('dns set apps.example.com');
  await mesh.until('h3 to be offered', () => isOffered(3) === true && runsOn(3));
  const id = await drain(mesh, 1, 3);
  await mesh.until('h3 to leave the answers', () => isOffered(3) === false);
  await mesh.advance(TTL_MS);
  const operation = mesh.host(1).platform.operation(id);
  expect(operation).toMatchObject({ state: 'running', waiting: { detail: expect.stringContaining('at least 35 s') } });
  expect(runsOn(3)).toBe(true);
  await mesh.until('the end of the drain', () => mesh.host(1).platform.operation(id)?.state === 'succeeded', 10_000);
  await mesh.advance(1_000);
  const limitsMs: number[] = [];
  await mesh.settle(mesh.host(3).services.shutDown((limitMs) => limitsMs.push(limitMs)));
  expect(limitsMs).toHaveLength(1);
});

it('leaves the answers in a shutdown, extends its timeout, and stops containers only when the TTL has passed', async () => {
  const limitsMs: number[] = [];
  const done = mesh.host(2).services.shutDown((limitMs) => limitsMs.push(limitMs));
  await mesh.until('h2 to leave the answers', () => isOffered(2) === false);
  await mesh.advance(TTL_MS);
  expect([runsOn(2), limitsMs]).toEqual([true, [35_000]]);
  await mesh.settle(done);
  expect([runsOn(2), limitsMs.length]).toEqual([false, 2]);
});
