import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { begin, deployOf } from '../../framework/agent-scenario.ts';

const { mesh, cli } = await startStackCli();

it("masks a stack's secrets in the crash output that events quote, also for a search", async () => {
  await cli('up team', { files: composeOf('environment: { API_TOKEN: hunter-22 }') });
  await begin(mesh, 1, deployOf('api', 1, { command: ['sh', '-c', 'echo refused hunter-22; exit 3'] }));
  const { platform } = mesh.host(1);
  await mesh.until('the output', () => JSON.stringify(platform.events()).includes('refused hunter-22'), 300_000);
  const events = await cli('event ls --json');
  expect(events).toMatch(/refused \$\{API_TOKEN\}/);
  expect(events).not.toContain('hunter');
  expect(await cli('event ls --json --grep hunter')).not.toContain('refused');
});

it("masks a stack's secrets in the reasons of its containers", async () => {
  await cli('secret set quiet/token', { input: 'hunter-33' });
  const command = ['sh', '-c', 'echo refused hunter-33; exit 3'];
  const { platform } = mesh.host(1);
  const reasonsOf = (items: readonly object[]) => JSON.stringify(items).includes('last output: refused hunter-33');
  await begin(mesh, 1, { ...deployOf('api', 1, { command }), stack: 'quiet' });
  await mesh.until('the reason', () => reasonsOf(platform.containers({ stack: 'quiet' })), 300_000);
  const containers = await cli('ps --json');
  expect(containers).toMatch(/last output: refused \$\{token\}/);
  expect(containers).not.toContain('last output: refused hunter-33');
});
