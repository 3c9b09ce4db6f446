import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../../framework/stack-cli.ts';
import { filesOf } from '../../forks/fork-scenario.ts';

const { mesh, cli } = await startStackCli();

it('copies a mounted directory again that a restore has taken back', async () => {
  const deploy = (text: string) =>
    cli('stack deploy shop --yes', { files: { ...composeOf('volumes: [./data:/data]'), 'data/page': text } });
  const page = () => filesOf(mesh, 'shop/web').get('page');
  await deploy('old');
  await cli('backup create shop');
  await deploy('new');
  await cli('restore shop --yes');
  expect(page()).toBe('old');
  await deploy('new');
  expect(page()).toBe('new');
});
