import assert from 'node:assert/strict';
import { mock } from 'node:test';
import type { CreateContainer } from '../../../agent/foundation/docker/engine.ts';
import { subnetRecords } from '../../../agent/foundation/hosts/records.ts';
import type { CatalogWrite } from '../../../agent/foundation/mesh/core/records/draft.ts';
import { chooseSubnet } from '../../../agent/traffic/network/core/address-plan.ts';
import { appAddressRecords } from '../../../agent/traffic/network/records.ts';
import { appRecords, stackRecords, versionRecords } from '../../../agent/workloads/apps/records.ts';
import { engineName } from '../../../agent/workloads/runtime/core/engine-name.ts';
import { labelKeys } from '../../../agent/workloads/runtime/labels.ts';
import { numberToAddress, parseCidr } from '../../../protocol/foundation/ipv4.ts';
import { type ContainerId, newId } from '../../../protocol/ids.ts';
import { MemoryMesh } from '../../framework/memory-mesh.ts';
import { deployed, deployOf } from './agent-scenario.ts';

const APPS_PER_STACK = 10;
const { signal } = new AbortController();
const first = <T>(list: readonly { value: T }[]): T => list[0]?.value ?? assert.fail('a record is missing');

/** Deploys one app on a mesh of its own, and returns what that has left in the catalog and the engine. */
async function template(replicas: number) {
  const mesh = await MemoryMesh.start({ hosts: 1 });
  const { engine, services, dataplane } = mesh.host(1);
  const creates = mock.method(engine, 'create').mock;
  await deployed(mesh, 1, deployOf('web', replicas));
  const { catalog } = services;
  mesh.stop();
  return {
    state: dataplane.state ?? assert.fail('the network has no state'),
    container: creates.calls[0]?.arguments[0] as CreateContainer,
    stack: first(catalog.list(stackRecords.prefix())),
    app: first(catalog.list(appRecords.prefix())),
    version: first(catalog.list(versionRecords.prefix())),
    allocation: first(catalog.list(appAddressRecords.prefix())),
    subnet: first(catalog.list(subnetRecords.prefix())),
  };
}

/**
 * Starts the containers of many apps on the engines of a mesh whose agents do not run yet. Returns the records of these apps.
 *
 * @param hosts how many hosts get containers, counted from h1
 */
export async function storeApps(
  mesh: MemoryMesh,
  apps: number,
  replicas: number,
  hosts = mesh.hosts.length,
): Promise<CatalogWrite[]> {
  const from = await template(replicas);
  const records = new Map<string, object>();
  const subnets: string[] = [];
  for (const { id: hostId, dataplane } of mesh.hosts) {
    const subnet = chooseSubnet(from.state.range, hostId, new Set(subnets)) ?? '';
    subnets.push(subnet);
    records.set(subnetRecords.key(hostId), {
      ...from.subnet,
      hostId,
      subnet,
      publicKey: (await dataplane.status()).publicKey,
    });
  }
  const starts: Promise<unknown>[] = [];
  for (let index = 0; index < apps; index++) {
    const [stack, app] = [`stack${Math.floor(index / APPS_PER_STACK)}`, `app${index}`];
    const owner = { stack, app, appUid: app };
    const appAddress = numberToAddress(parseCidr(from.state.appAddressRange).first + 1 + index);
    records.set(stackRecords.key(stack), { ...from.stack, id: stack, name: stack });
    records.set(appRecords.key(stack, app), { ...from.app, stack, name: app, uid: app, versionIds: undefined });
    records.set(versionRecords.key(stack, app, 1), { ...from.version, ...owner });
    records.set(appAddressRecords.key(stack, app), { ...from.allocation, ...owner, address: appAddress });
    for (let replica = 0; replica < replicas; replica++) {
      const [host, slot] = [starts.length % hosts, Math.floor(starts.length / hosts)];
      const id = newId<ContainerId>('container', mesh.clock.nowMs(), () => mesh.clock.random());
      const address = numberToAddress(parseCidr(subnets[host] ?? '').first + 2 + slot);
      const labels = {
        ...from.container.labels,
        [labelKeys.container]: id,
        [labelKeys.stack]: stack,
        [labelKeys.app]: app,
        [labelKeys.appUid]: app,
        [labelKeys.replica]: `${replica}`,
        [labelKeys.address]: address,
      };
      const { network: _network, ...request } = {
        ...from.container,
        name: engineName(stack, app, replica, id),
        labels,
      };
      const { engine } = mesh.host(host + 1);
      starts.push(engine.create(request, signal).then((engineId) => engine.start(engineId, signal)));
    }
  }
  await mesh.settle(Promise.all(starts));
  // Agents then recover the containers as ready.
  await mesh.clock.advance(60_000);
  return [...records].map(([key, value]) => ({ key, value: JSON.stringify(value) }));
}
