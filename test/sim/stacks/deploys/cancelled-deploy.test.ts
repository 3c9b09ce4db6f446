import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';

const { mesh, cli } = await startStackCli();
const latestOf = (stack: string) => mesh.host(1).platform.stacks.get(stack)?.item.deploys?.[0];

it.each([
  ['pushed', 'stack deploy pushed --git https://git.test/shop.git'],
  ['uploaded', 'up uploaded'],
])('calls the cancelled deploy of %s cancelled in every list', async (stack, line) => {
  const files = composeOf('ports: ["8080:80"]');
  mesh.git.repository('https://git.test/shop.git').commit(files);
  mesh.prober.listening = { ports: [], loopbackPorts: [] };
  await cli(`${line} --detach --auto-ports`, line.startsWith('up') ? { files } : {});
  await mesh.until('it deploys', () => latestOf(stack)?.state === 'deploying');
  await mesh.cancel(1, latestOf(stack)?.id ?? '');
  await mesh.until('it has ended', () => latestOf(stack)?.finishedAt !== undefined);
  const shown = await cli(`stack show ${stack}`);
  expect(shown).toMatch(/Deploy 1 of .* was cancelled/);
  for (const text of [shown, await cli(`stack history ${stack}`), await cli('stack ls')]) {
    expect(text).toContain('cancelled');
    expect(text).not.toMatch(/failed|Correct what/);
  }
});
