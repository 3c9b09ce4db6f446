import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';

const { cli, fails, json } = await startStackCli();

it('changes only the given values of a pool, and never shows its credentials', async () => {
  expect(await fails('host pool set big --driver aws --max 1')).toContain('--memory is required');
  const create =
    'host pool set big --driver aws --max 1 --memory 64g --cpu 8 --setting a=1 --setting b=2 --credentials-file -';
  expect(await fails(create, { input: 'hunter2' })).toMatch(/^(?!.*hunter2).*line 1/s);
  await cli(create, { input: '# keys\nexport AWS_KEY="hunter2"\n' });
  await cli('host pool set big --setting a- --price 0.5');
  const pool = await json('host pool show big');
  expect([pool.settings, pool.max, pool.pricePerHour]).toEqual([{ b: '2' }, 1, 0.5]);
  expect(JSON.stringify(pool)).not.toMatch(/hunter2|encrypted/);
  expect(await json('host pool set big --max 1 --setting b=2')).toMatchObject({
    changed: [],
    secrets: ['credentials'],
  });
  expect(await fails('host pool set big --driver hcloud')).toContain('--credentials-file');
  expect(await fails('host pool set big --credentials-file -', { input: 'PATH=/tmp' })).toContain(
    'PATH is not allowed',
  );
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
  await cli('host pool rm big --yes');
  await cli('host pool wait big');
  await fails('stack deploy shop --dry-run', { files: files(1) });
});

it('sets a reboot window, and says when it opens', async () => {
  expect(await fails('setting set reboot-window --day sun --time 3:00 --time-zone Mars')).toContain('Mars');
  await cli('setting set reboot-window --day sun --time 3:00');
  expect(await json('setting show reboot-window')).toMatchObject({
    isOpen: false,
    opensAt: '2030-01-06T03:00:00.000Z',
  });
});

it('suspends, lists and shows a cron job', async () => {
  await cli('deploy ops/report --image test:1 --schedule @yearly');
  await cli('app set ops/report --suspend --overlap replace');
  expect(await cli('job ls --cron')).toMatch(/ops\/report +@yearly +UTC .*suspended/);
  expect(await cli('app show ops/report')).toMatch(/overlap +replace/);
  expect(await fails('app set ops/typo --resume')).toContain('not a cron job');
  await cli('run ops/report --detach');
  expect(await cli(`job show ops/report ${(await json('job ls ops/report'))[0].id}`)).toContain('ops/report v1');
});
