import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { NetProber } from '../../../../agent/workloads/runtime/net-prober.ts';
import { hasAllListeners, parseListeningPorts } from '../../../../agent/workloads/runtime/proc-net.ts';

const row = (local: string, state = '0A') => `   0: ${local} 00000000:0000 ${state} 00000000:00000000 00:00000000 0\n`;

it("tells loopback ports from open ones, and ignores connections and Docker's DNS server", () => {
  const ipv4 = ['00000000:0050', '0100007F:0050', '0100007F:1F90', '0B00007F:9C41', '7F00000A:0051'].map((a) => row(a));
  const ipv6 = [`${'0'.repeat(32)}:01BB`, `${'0'.repeat(24)}01000000:0BB8`, `${'0'.repeat(16)}FFFF00000100007F:0BB9`];
  const tables = [ipv4.join('') + row('0200000A:C000', '01'), ipv6.map((a) => row(a)).join('')];
  expect(parseListeningPorts(tables)).toEqual({ ports: [80, 81, 443], loopbackPorts: [3_000, 3_001, 8_080] });
  expect(tables.map(hasAllListeners)).toEqual([true, false]);
});

it('reads the ports of a real process', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const prober = new NetProber();
  expect((await prober.listeningPorts(process.pid))?.loopbackPorts).toContain((server.address() as AddressInfo).port);
  expect(await prober.listeningPorts(2 ** 30)).toBeUndefined();
});
