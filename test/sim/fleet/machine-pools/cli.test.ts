import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';

const { cli, fails, json } = await startStackCli();

it('changes only the given values of a pool, and never shows its credentials', async () => {
  expect(await fails('host pool set big --driver aws --max 1')).toContain('--memory is required');
  const create =
    'host pool set big --driver aws --max 1 --memory 64g --cpu 8 --setting a=1 --setting b=2 --credentials-file -';
  expect(await fails(create, { input: 'hunter2' })).toMatch(/^(?!.*hunter2).*line 1/s);
  await cli(create, { input: 'AWS_KEY=hunter2' });
  await cli('host pool set big --setting a- --price 0.5');
  const pool = await json('host pool show big');
  expect([pool.settings, pool.max, pool.pricePerHour]).toEqual([{ b: '2' }, 1, 0.5]);
  expect(JSON.stringify(pool)).not.toMatch(/credentials/i);
  await fails('host pool ls', { user: 'developer' });
});

it("counts a pool's machines in the plan of a stack", async () => {
  const files = (replicas: number) =>
    composeOf(`mem_reservation: 40g, deploy: { replicas: ${replicas} }, x-shoal: { allowWorkers: true }`);
  expect(await cli('stack deploy shop --dry-run', { files: files(1) })).toContain('will wait for a new machine');
  await fails('stack deploy shop --dry-run', { files: files(2) });
  const withVolume = (replicas: number) =>
    composeOf(
      `mem_reservation: 20g, volumes: ['data:/data'], deploy: { replicas: ${replicas} }, x-shoal: { allowWorkers: true }`,
      { top: 'volumes: { data: {} }' },
    );
  expect(await cli('stack deploy shop --dry-run', { files: withVolume(1) })).toContain('will wait for a new machine');
  await fails('stack deploy shop --dry-run', { files: withVolume(2) });
  await cli('host pool rm big --wait');
  await fails('stack deploy shop --dry-run', { files: files(1) });
});
