import { tmpdir } from 'node:os';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { formatMessage } from '../../../../protocol/messages/message.ts';
import { containerOf, type Host, PATIENTLY, signal, Testbed } from './testbed.ts';
import { Wrappers } from './wrappers.ts';

let bed: Testbed;
let wrappers: Wrappers;

beforeEach(async () => {
  wrappers = new Wrappers();
  bed = await Testbed.create();
});

afterEach(() => {
  bed.destroy();
  wrappers[Symbol.dispose]();
});

const reported = (host: Host, field: 'problem' | 'warning') =>
  expect.poll(async () => {
    const message = (await host.status())[field];
    return message === undefined ? '' : formatMessage(message);
  }, PATIENTLY);
const occurrences = (output: string, text: string) => output.split(text).length - 1;

it('a monitor that fails is reported with its error, which is logged once', async () => {
  wrappers.break('nft', 'monitor*', 'syntax error');
  const host = await bed.addHost(1);
  await reported(host, 'warning').toBe('nft monitor rules failed: syntax error');
  expect(occurrences(host.service.output(), 'syntax error')).toBe(1);
});

it('the tunnel comes up although wg may open no files', async () => {
  wrappers.break('wg', `*${tmpdir()}/*`, 'fopen: Permission denied');
  const [first, second] = [await bed.addHost(1), await bed.addHost(2)];
  await bed.apply();
  await expect
    .poll(() => first.dataplane.probe(second.subnet, 'quick', signal), PATIENTLY)
    .toEqual({ isReachable: true });
});

it.each([
  ['wg', '*'],
  ['iptables', '*--list-rules'],
  ['nft', 'list*'],
  ['nft', '-f*'],
])('"%s %s" is not run again for each request while it fails, and recovers', async (program, pattern) => {
  const REQUESTS = 50;
  const broken = wrappers.break(program, pattern, 'Permission denied');
  const host = await bed.addHost(1);
  const outcome = async () => {
    const error = await bed.apply().catch(String);
    const { problem } = await host.status();
    return error ?? (problem && formatMessage(problem));
  };
  for (let request = 0; request < REQUESTS; request += 1)
    expect(await outcome()).toContain(`${program} failed: Permission denied`);
  expect(broken.failures()).toBeLessThan(REQUESTS);
  await expect.poll(() => occurrences(host.service.output(), 'Permission denied'), PATIENTLY).toBe(1);
  broken.repair();
  await expect.poll(outcome, PATIENTLY).toBeUndefined();
});

it.each(['--interactive', '-f*'])('an update needs only one way to run nft, so "nft %s" may fail', async (pattern) => {
  const host = await bed.addHost(1);
  let sequence = (await host.dataplane.apply(bed.stateOf(host), signal)) ?? 0;
  wrappers.break('nft', pattern, 'not supported');
  for (const address of ['10.208.1.2', '10.208.2.2', '10.208.1.3']) {
    const apps = [['shop/web', { containers: [{ ...containerOf(host, 'web', address), networks: ['a'] }] }]] as const;
    expect(await host.dataplane.update(sequence, { settings: {}, apps }, signal)).toBe(++sequence);
    expect(await host.namespace.sh('nft list set ip shoal known')).toContain(`{ ${address} }`);
  }
});

it('a conntrack that fails is reported until it works again', async () => {
  const broken = wrappers.break('conntrack', '*', 'Operation not supported');
  const host = await bed.addHost(1);
  await host.dataplane.countConnections([], signal);
  await reported(host, 'warning').toBe('conntrack failed: Operation not supported');
  broken.repair();
  await host.dataplane.countConnections([], signal);
  await reported(host, 'warning').toBe('');
});

it('the error of a wireguard-go that cannot start is logged once, and is the reported cause', async () => {
  wrappers.break('ip', '*"type wireguard"', 'Unknown device type');
  wrappers.break('wireguard-go', '*', '/dev/net/tun does not exist');
  const host = await bed.addHost(1);
  await expect.poll(() => host.namespace.sh('cat /run/wireguard/*.output'), PATIENTLY).toContain('tun');
  await expect.poll(host.wireguard.output, PATIENTLY).toContain('/dev/net/tun');
  const restarted = host.startWireguard();
  await expect.poll(restarted.isRunning, PATIENTLY).toBe(false);
  await bed.apply();
  await reported(host, 'problem').toContain('wireguard-go failed: /dev/net/tun does not exist');
  expect(restarted.output()).toBe('');
});

it("a flush of Docker's rules is reported until Docker has restored them", async () => {
  const startDocker = 'iptables -t nat -N DOCKER; iptables -t nat -A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER';
  const host = await bed.addHost(1);
  await host.namespace.sh(startDocker);
  await bed.apply();
  await host.namespace.sh('nft flush ruleset');
  await reported(host, 'warning').toContain('systemctl restart docker');
  await host.namespace.sh(startDocker);
  await reported(host, 'warning').toBe('');
});
