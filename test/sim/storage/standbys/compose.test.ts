import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';

const { mesh, cli, fails, pushImage } = await startStackCli();
const filesWith = (settings: string) => ({
  files: composeOf('volumes: ["data:/data"]', {
    image: '127.0.0.1:5000/blue/web:latest',
    top: `volumes: { data: { x-shoal: { ${settings} } } }`,
  }),
});
const intervalMs = () => mesh.host(1).platform.volumes.list('shop')[0]?.standbyIntervalMs;

it('applies the standby of a Compose file, keeps it when the file omits it, and turns it off', async () => {
  await pushImage('blue/web', 'web');
  expect(await fails('up shop', filesWith('standby: 1s'))).toContain('at least 10 s');
  expect(await fails('up shop', filesWith('standby: 1m, autoFailover: true'))).toContain('three members');
  await cli('up shop', filesWith('standby: 1m'));
  expect(intervalMs()).toBe(60_000);
  expect(await fails('up shop', filesWith('failoverDelay: 5s'))).toContain('between 30s and 24h');
  await cli('up shop', filesWith('failoverDelay: 5m'));
  expect(mesh.host(1).platform.volumes.list('shop')[0]?.standby?.failoverDelayMs).toBe(300_000);
  await cli('volume set shop/data --standby 5m');
  await cli('up shop', filesWith(''));
  expect(intervalMs()).toBe(300_000);
  await mesh.advance(2_000);
  expect(await cli('volume show shop/data')).toContain('No other host is available');
  expect(await cli('volume ls')).toMatch(/STANDBY\n.* pending/);
  await cli('up shop', filesWith('standby: off'));
  expect(intervalMs()).toBe(0);
});
