import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Container } from '../../protocol/schemas/foundation/host.ts';
import { ADDRESS, installFirstHost, on, removeGuests, shoal, startGuests, vm } from './guests.ts';

// The minimum machine that the README states.
const MEMORY_MIB = 512;
const SERVING_MINUTES = 10;
const UNITS = 'shoal shoal-network shoal-ingress shoal-wireguard docker containerd';

beforeAll(() => startGuests(1, MEMORY_MIB));
afterAll(removeGuests);

const containers = async (): Promise<Container[]> => JSON.parse(await on('v1', 'shoal ps --json'));

it('installs Shoal without swap, and deploys a web app with the CLI of that machine', async () => {
  expect(await on('v1', 'grep SwapTotal /proc/meminfo')).toMatch(/\s0 kB/);
  await installFirstHost();
  await on('v1', 'shoal deploy demo/web --image nginx:alpine --route small.test:80');
  await expect.poll(() => shoal('route ls')).toContain('small.test');
});

it('serves every request for ten minutes, and nothing is killed or restarted', async () => {
  const [before] = await containers();
  const url = `${ADDRESS.v1}/?[1-${SERVING_MINUTES * 120}]`;
  const options = ['-sS', '--fail', '--fail-early', '--rate', '120/m', '-m60', '-H', 'Host: small.test'];
  const pages = await vm('outside', 'curl', ...options, url);
  expect(pages.match(/nginx test image/g)).toHaveLength(SERVING_MINUTES * 120);

  expect(await on('v1', 'grep oom_kill /proc/vmstat')).toBe('oom_kill 0');
  expect(await on('v1', `systemctl show --value -p NRestarts ${UNITS} | sort -u | xargs`)).toBe('0');
  expect(await containers()).toMatchObject([{ id: before?.id, ready: true, restarts: 0 }]);
  console.log(await on('v1', 'free -m'));
});
