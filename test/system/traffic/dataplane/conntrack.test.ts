/** @module-tag long */
import { expect, it, onTestFinished } from 'vitest';
import { PATIENTLY, Testbed } from './testbed.ts';

/** Sends each datagram between a new pair of ports, until it has sent 85% of what the table holds. */
const FLOOD = `
  const total = 0.85 * fs.readFileSync('/proc/sys/net/netfilter/nf_conntrack_max', 'utf8');
  for (let sent = 0; sent < total; sent += 1000) {
    const socket = dgram.createSocket('udp4').bind(1024 + sent / 1000);
    for (let port = 1000; port < 2000; port++) await new Promise((done) => socket.send('x', port, process.argv[1], done));
    socket.close();
  }`;

it('blocks only the team that fills the conntrack table, and only while it is nearly full', async () => {
  const bed = await Testbed.create();
  onTestFinished(() => bed.destroy());
  const host = await bed.addHost(1);
  await bed.addBridge(host);
  const add = (name: string, last: number) => bed.addContainer(host, name, last, { networks: ['a'] });
  const [red, blue, server] = [await add('red', 2), await add('blue', 3), await add('server', 4)];
  await bed.apply({ dnsTeams: { [red.address]: 'red', [blue.address]: 'blue', [server.address]: 'blue' } });
  await host.namespace.sh('echo 600 >/proc/sys/net/netfilter/nf_conntrack_udp_timeout');
  await red.namespace.get(server.address);
  const flood = red.namespace.start([process.execPath, '--input-type=module', '-e', FLOOD, server.address]);

  await expect.poll(async () => (await host.status()).warning, PATIENTLY).toMatchObject({ params: { team: 'red' } });
  await expect.poll(() => red.namespace.attempt(server.address), PATIENTLY).toBe('silent');
  expect(await blue.namespace.get(server.address)).toContain('server');

  await flood.kill();
  await host.namespace.sh('conntrack -F');
  await expect.poll(() => red.namespace.attempt(server.address), PATIENTLY).toContain('server');
});
