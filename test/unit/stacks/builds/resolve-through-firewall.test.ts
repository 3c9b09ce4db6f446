import { expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { resolveThroughFirewall } from '../../../../agent/stacks/builds/source/resolve-through-firewall.ts';

it("allows the host's own address only while containers can connect to the port", async () => {
  const clock = new FakeClock();
  const openPorts = new Set([443]);
  const [own, other] = ['203.0.113.1', '203.0.113.2'];
  const resolve = resolveThroughFirewall(
    async (_address, port) => openPorts.has(port),
    clock,
    (address) => address !== other,
  );
  const refusal = 'containers cannot connect';
  expect(await resolve({ host: other, port: 22 })).toEqual([other]);
  expect(await resolve({ host: own, port: 443 })).toEqual([own]);
  await expect(resolve({ host: own, port: 22 })).rejects.toThrow(refusal);
  await expect(resolve({ host: '[2001:db8::1]', port: 443 })).rejects.toThrow(refusal);
  openPorts.clear();
  expect(await resolve({ host: own, port: 443 })).toEqual([own]);
  await clock.advance(10 * 60_000);
  await expect(resolve({ host: own, port: 443 })).rejects.toThrow(refusal);
});
