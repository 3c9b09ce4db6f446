import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';

const { cli, fails, pushImage } = await startStackCli();
const deploying = (step: number, exitCode = 0) => ({
  files: composeOf(`environment: { STEP: "${step}" }, x-shoal: { releaseCommand: "exit ${exitCode}" }`, {
    image: 'shop/web',
  }),
});
const INTERNALS = /\bv\d\b|-release-command|rn_/;

it('names deploys, and shows neither the job nor the run of a release command', async () => {
  await pushImage('shop/web', 'one');
  expect(await cli('stack deploy shop', deploying(1))).not.toMatch(INTERNALS);
  const failure = await fails('stack deploy shop', deploying(2, 1));
  expect(failure).toContain('shoal job logs shop/web --deploy 2');
  expect(failure).not.toMatch(INTERNALS);
  expect(await cli('stack deploy shop', deploying(3))).not.toMatch(INTERNALS);
  for (const command of ['ps', 'app ls', 'job ls', 'op ls', 'event ls', 'stack show shop', 'stack history shop'])
    expect(await cli(command), command).not.toMatch(INTERNALS);
  expect(await cli('ps')).toContain('deploy 3');
  await cli('restart shop/web');
  expect(await cli('ps')).toMatch(/deploy 3 {2}/);
  await cli('upgrade shop/web --env EXTRA=1');
  expect(await cli('ps')).toContain('deploy 3 (changed)');
});

it("finds the output of a deploy's release command by the name of its app", async () => {
  await cli('job logs shop/web');
  await cli('job logs shop/web --deploy 2');
  expect(await fails('job logs shop/web --deploy 9')).toContain('deploy 9 has no output');
});
