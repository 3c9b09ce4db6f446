import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { KernelRules } from '../../../../agent/traffic/network/core/kernel-rules.ts';
import { NetworkModel } from '../../../../agent/traffic/network/core/network-model.ts';
import type { NetworkUpdate } from '../../../../agent/traffic/network/core/network-state.ts';
import { networkUpdate } from '../../../framework/network-updates.ts';
import type { Namespace } from './namespaces.ts';
import { containerOf, type Host, networkAppOf, PATIENTLY, signal, Testbed } from './testbed.ts';

let bed: Testbed;
let host: Host;

beforeAll(async () => {
  bed = await Testbed.create();
  host = await bed.addHost(1);
});

afterAll(() => bed.destroy());

const reset = async () => (await host.dataplane.apply(bed.stateOf(host), signal)) ?? 0;
const endpointsNow = async () => (await host.dataplane.lastState(signal))?.apps[0]?.endpoints;

function webAt(address: string, networks: string[] = []): NetworkUpdate {
  const containers = [{ ...containerOf(host, 'web', address), networks }];
  return {
    settings: {},
    apps: [['shop/web', { app: networkAppOf('web', '10.216.0.1', containers), containers }]],
  };
}

/** Lists the chains, sets and maps, in an order that does not depend on when they or their elements were added. */
async function listed(namespace: Namespace) {
  const text = await namespace.sh('nft list table ip shoal; nft list table inet shoal');
  const sorted = text.replaceAll(/(?<=elements = \{ )[^}]*(?= \})/g, (list) => list.split(/,\s+/).sort().join());
  return sorted.match(/^\t\w.*?^\t\}/gms)?.sort() ?? expect.unreachable();
}

it('leaves nftables as a full load does, and state.json untouched', async () => {
  const model = new NetworkModel(bed.stateOf(host));
  let sequence = await reset();
  for (const update of await fc.sample(networkUpdate, { seed: 1, numRuns: 60 })) {
    expect(await host.dataplane.update(sequence, update, signal), host.service.output()).toBe(++sequence);
    model.apply(update);
    await bed.outside.sh(`nft -f - <<'END'\n${new KernelRules(new NetworkModel(model.state())).script}END`);
    expect(await listed(host.namespace)).toEqual(await listed(bed.outside));
    expect(new KernelRules(model).table.hasSizeOf(await host.namespace.sh('nft list table ip shoal'))).toBe(true);
  }
  expect(host.service.output()).not.toContain('restoring');
  expect(JSON.parse(readFileSync(join(host.directory, 'state.json'), 'utf8'))).toEqual(bed.stateOf(host));
});

it('takes a network with the longest name', async () => {
  const update = webAt('10.208.1.2', [`a${'-'.repeat(61)}a/default`]);
  expect(await host.dataplane.update(await reset(), update, signal)).toBeDefined();
});

it('asks for everything after a gap, a malformed update or a foreign table, and keeps its state', async () => {
  const sequence = await reset();
  expect(await host.dataplane.update(sequence + 1, webAt('10.208.2.2'), signal)).toBeUndefined();
  expect(await host.dataplane.update(sequence, webAt('; flush ruleset'), signal)).toBeUndefined();
  await expect
    .poll(async () => {
      // A repair may come in between.
      const after = await reset();
      await host.namespace.sh('nft flush set ip shoal stamp');
      return host.dataplane.update(after, webAt('10.208.2.2'), signal);
    }, PATIENTLY)
    .toBeUndefined();
  expect(await host.dataplane.lastState(signal)).toEqual(bed.stateOf(host));
  await bed.apply({ openPorts: [80] });
});

it.each([
  ['flush chain ip shoal nat_prerouting', 'runs'],
  ['insert rule ip shoal from_container accept', 'runs'],
  ['flush chain ip shoal apps_10_216_0_1', 'runs'],
  ['flush map ip shoal apps', 'is down'],
])('repairs the table after "nft %s" while it %s', async (command, when) => {
  await host.dataplane.update(await reset(), webAt('10.208.2.2'), signal);
  const intact = await listed(host.namespace);
  if (when === 'is down') await host.service.kill();
  await host.namespace.sh(`nft ${command}`);
  if (when === 'is down') host.startService();
  await expect.poll(() => listed(host.namespace), PATIENTLY).toEqual(intact);
  await host.status();
});

it('resumes its updates after a crash, unless they continue another state', async () => {
  const restartAfter = async (change: () => void) => {
    await host.service.kill();
    change();
    host.startService();
    expect(await host.status()).toMatchObject({ sequence: 0 });
  };
  await host.dataplane.update(await reset(), webAt('10.208.2.2'), signal);
  await restartAfter(() => appendFileSync(join(host.directory, 'updates.jsonl'), '{"sett'));
  expect(await endpointsNow()).toMatchObject([{ address: '10.208.2.2' }]);
  expect(host.service.output()).not.toContain('restoring');

  const other = JSON.stringify(bed.stateOf(host, { mtu: 1_400 }));
  await restartAfter(() => writeFileSync(join(host.directory, 'state.json'), other));
  expect(await endpointsNow()).toBeUndefined();
});
