// Starting a program costs the network service more CPU time than most updates. These tests count the starts.

import { afterEach, beforeEach, expect, it } from 'vitest';
import type { NetworkContainer } from '../../../../agent/traffic/network/core/network-state.ts';
import { containerOf, type Host, PATIENTLY, signal, Testbed } from './testbed.ts';
import { Wrappers } from './wrappers.ts';

let bed: Testbed;
let wrappers: Wrappers;
let host: Host;
let sequence: number;

async function setContainers(containers: readonly NetworkContainer[]): Promise<void> {
  const update = { settings: {}, apps: [['shop/web', { containers }]] } as const;
  expect(await host.dataplane.update(sequence, update, signal)).toBe(++sequence);
}

beforeEach(async () => {
  wrappers = new Wrappers();
  bed = await Testbed.create();
  host = await bed.addHost(1);
  await bed.addBridge(host);
  sequence = (await host.dataplane.apply(bed.stateOf(host), signal)) ?? 0;
});

afterEach(() => {
  bed.destroy();
  wrappers[Symbol.dispose]();
});

it('one nft makes all changes of a deploy, to the rules and to the port filter', async () => {
  const starts = wrappers.record('nft');
  const containers: NetworkContainer[] = [];
  for (const last of [2, 3, 4]) {
    const { namespace, ...container } = await bed.addContainer(host, `web${last}`, last, {
      app: 'web',
      networks: ['a'],
    });
    containers.push(container);
    await setContainers(containers);
    const macAddress = JSON.parse(await namespace.sh('ip -json link show eth0'))[0].address;
    const link = { address: container.address, macAddress, namespacePath: `/proc/${namespace.pid}/ns/net` };
    await host.dataplane.bindPorts([link], [], signal);
  }
  // The checks that follow the start of the service only list.
  expect(starts().filter((args) => !args.startsWith('list'))).toEqual(['--interactive']);
  expect((await host.namespace.sh('nft list set bridge shoal addresses')).match(/10\.208\.1\.\d/g)?.sort()).toEqual(
    containers.map(({ address }) => address),
  );
});

async function removeServersWithFlows(): Promise<void> {
  const addresses = Array.from({ length: 10 }, (_, index) => `10.208.2.${index + 2}`);
  const flow = '-p tcp -s 10.208.1.1 --sport 999 --dport 80 --state ESTABLISHED -t 600';
  await setContainers(addresses.map((address) => containerOf(host, address, address)));
  await host.namespace.sh(addresses.map((address) => `conntrack -I ${flow} -d ${address}`).join('\n'));
  await setContainers([]);
  await expect.poll(() => host.namespace.sh('conntrack -L -p tcp --dport 80'), PATIENTLY).not.toContain('10.208.2.');
}

it('one conntrack and one ss end the connections to ten containers', async () => {
  const [ofConntrack, ofSs] = [wrappers.record('conntrack'), wrappers.record('ss')];
  await removeServersWithFlows();
  await expect.poll(ofSs, PATIENTLY).toHaveLength(1);
  expect(ofConntrack().filter((args) => !/^-[IL]/.test(args))).toEqual(['--load-file -']);
});

it('a conntrack that reads no file gets one filter at a time', async () => {
  wrappers.break('conntrack', '--load-file*', 'unknown option');
  await removeServersWithFlows();
  expect((await host.status()).warning).toBeUndefined();
});
