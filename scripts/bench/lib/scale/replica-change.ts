import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { routeRequest } from '../../../../agent/cli/parse/route.ts';
import type { Write } from '../../../../agent/foundation/catalog/core/verdict.ts';
import { memberRecords, subnetRecords } from '../../../../agent/foundation/hosts/records.ts';
import { FakeIdentity } from '../../../../agent/foundation/mesh/identity-fake.ts';
import { MeshService } from '../../../../agent/foundation/mesh/mesh-service.ts';
import { announceCall } from '../../../../agent/images/blobs/blob-calls.ts';
import { NginxProxy } from '../../../../agent/traffic/ingress/nginx-proxy.ts';
import { routeRecords } from '../../../../agent/traffic/ingress/records.ts';
import { chooseSubnet } from '../../../../agent/traffic/network/core/address-plan.ts';
import { appAddressRecords } from '../../../../agent/traffic/network/records.ts';
import { appRecords, versionRecords } from '../../../../agent/workloads/apps/records.ts';
import { numberToAddress, parseCidr } from '../../../../protocol/foundation/ipv4.ts';
import type { HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import { MemoryMesh } from '../../../../test/framework/memory-mesh.ts';
import { waitFor } from '../../../../test/framework/wait.ts';
import { deployed, deployOf } from '../../../../test/sim/framework/agent-scenario.ts';
import { Namespace } from '../../../../test/system/traffic/dataplane/namespaces.ts';
import { Host, signal } from '../../../../test/system/traffic/dataplane/testbed.ts';
import { median, round } from '../results.ts';
import { hostRecordOf, randomContainer } from './host-records.ts';

const [HOSTS, APPS, REPLICAS, LOCAL_REPLICAS] = [300, 2_000, 5, 33];
const [WARM_UP_CHANGES, CHANGES, CHANGE_EVERY_MS] = [200, 400, 100];
const INGRESS = join(import.meta.dirname, '../../../../bin/shoal-ingress');
const stack = 'team';

/**
 * Measures one host of a mesh with 300 hosts, 2,000 routed apps and 10,000 containers, while other hosts' replicas turn ready and unready.
 * A whole agent in this process drives a real `shoal-network`, nftables and nginx. Its Docker engine is simulated, and it is handed the
 * other hosts' records, so its CPU time includes the simulator but not gossip.
 */
export async function measureReplicaChange() {
  const starts = mock.method(MeshService.prototype, 'start').mock;
  const [host, mesh] = [
    new Host(1, await Namespace.create()),
    await MemoryMesh.start({ hosts: 1, memoryBytes: 2 ** 36 }),
  ];
  try {
    const [start] = starts.calls;
    assert(start?.this instanceof MeshService);
    const deliver = (record: HostRecord) => start.arguments[0]?.onHostRecord(record, 1);
    const records = await growMesh(mesh, start.this, deliver);
    const { sent, idle } = await connectServices(mesh, host);
    const changeOne = (): void => {
      const record = records.shift();
      const [first, ...others] = record?.containers ?? [];
      assert(record && first);
      const next = { ...record, containers: [{ ...first, ready: !first.ready }, ...others] };
      records.push(next);
      deliver(next);
    };
    const cpuPercentOf = async (steps: number, act?: () => void): Promise<number> => {
      const before = process.cpuUsage();
      for (let step = 0; step < steps; step++) {
        const paced = delay(CHANGE_EVERY_MS);
        act?.();
        await mesh.clock.advance(CHANGE_EVERY_MS);
        await Promise.all([idle(), paced]);
      }
      const { user, system } = process.cpuUsage(before);
      return round((100 * (user + system)) / 1_000 / (steps * CHANGE_EVERY_MS), 2);
    };
    await cpuPercentOf(WARM_UP_CHANGES, changeOne);
    const [fullLoad] = sent.splice(0);
    const agentCpuPercent = await cpuPercentOf(CHANGES, changeOne);
    assert(fullLoad && sent.length >= CHANGES, 'every change must reach the network service');
    const timesMs = sent.map(({ appliedMs }) => appliedMs).sort((a, b) => a - b);
    return {
      sentBytes: Math.max(...sent.map(({ sentBytes }) => sentBytes)),
      appliedMs: round(median(timesMs), 1),
      appliedP95Ms: timesMs[Math.floor(0.95 * timesMs.length)] ?? 0,
      agentCpuPercent,
      idleCpuPercent: await cpuPercentOf(CHANGES / 2),
      fullLoadBytes: fullLoad.sentBytes,
      fullLoadMs: fullLoad.appliedMs,
    };
  } finally {
    starts.restore();
    mesh.stop();
    host.namespace.destroy();
    rmSync(host.directory, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** Sends what the agent gives to its fakes to the real services instead. */
async function connectServices(mesh: MemoryMesh, host: Host) {
  const { namespace, directory, dataplane } = host;
  await host.status();
  namespace.start([INGRESS], { SHOAL_INGRESS_DIR: join(directory, 'ingress') });
  const proxy = new NginxProxy(join(directory, 'ingress'));
  await waitFor('nginx to start', () => proxy.stats(signal));
  const sent: { sentBytes: number; appliedMs: number }[] = [];
  const pending: Promise<unknown>[] = [];
  const track = <T>(call: Promise<T>): Promise<T> => {
    pending.push(call);
    return call;
  };
  const timed = async <T>(body: object, call: () => Promise<T>): Promise<T> => {
    const startMs = performance.now();
    const result = await track(call());
    sent.push({ appliedMs: round(performance.now() - startMs, 1), sentBytes: JSON.stringify(body).length });
    return result;
  };
  const fakes = mesh.host(1);
  fakes.dataplane.status = () => track(dataplane.status(signal));
  fakes.dataplane.apply = (state) => timed(state, () => dataplane.apply(state, signal));
  fakes.dataplane.update = (after, update) => timed(update, () => dataplane.update(after, update, signal));
  fakes.proxy.apply = (state) => track(proxy.apply(state, signal));
  fakes.proxy.stats = () => track(proxy.stats(signal));
  const idle = async (): Promise<void> => {
    while (pending.length > 0) await Promise.all(pending.splice(0)).then(() => delay(0));
  };
  // The agent notices the new service at its next request for the status.
  await mesh.clock.advance(5_000);
  await idle();
  return { sent, idle };
}

/** Deploys one app, and adds copies of it on hosts that exist only as records. Returns these records. */
async function growMesh(
  mesh: MemoryMesh,
  membership: MeshService,
  deliver: (record: HostRecord) => void,
): Promise<HostRecord[]> {
  const { services, dataplane, id: self } = mesh.host(1);
  const { catalog } = services;
  await mesh.run(1, { kind: 'stack.put', stack });
  await deployed(mesh, 1, deployOf('local', LOCAL_REPLICAS));
  await mesh.run(1, { kind: 'route.put', stack, app: 'local', ...routeRequest('bench.test:80') });
  const first = <T>(list: readonly { value: T }[]): T => list[0]?.value ?? assert.fail('a record is missing');
  const { versionIds: _, ...app } = first(catalog.list(appRecords.prefix()));
  const [version, route] = [first(catalog.list(versionRecords.prefix())), first(catalog.list(routeRecords.prefix()))];
  const [member, allocation] = [
    first(catalog.list(memberRecords.prefix())),
    first(catalog.list(subnetRecords.prefix())),
  ];
  const { range = '', appAddressRange = '' } = dataplane.state ?? {};

  // The other hosts count as alive without being probed.
  const [step, alive] = [membership.step.bind(membership), membership.status(self)];
  membership.step = (event) => (event.type === 'members' ? undefined : step(event));
  membership.status = () => alive;
  dataplane.probe = async () => ({ isReachable: true });
  // The agent repeats its list of blobs every second to each live host that has not confirmed it.
  const transport = mesh.host(1).agent?.transport ?? assert.fail('the agent must run');
  const call = transport.call.bind(transport);
  transport.call = async (to, method, ...rest) =>
    method === announceCall.method ? announceCall.response.encode({}) : call(to, method, ...rest);

  const writes: Write[] = [];
  const taken = new Set([allocation.subnet]);
  const records = Array.from({ length: HOSTS - 1 }, (_, number) => {
    const { hostId } = new FakeIdentity(`other/${number}`);
    const subnet = chooseSubnet(range, hostId, taken) ?? '';
    taken.add(subnet);
    const publicKey = randomBytes(32).toString('base64');
    writes.push(
      { key: memberRecords.key(hostId), value: { ...member, hostId, name: `other${number}`, addresses: [] } },
      { key: subnetRecords.key(hostId), value: { ...allocation, hostId, subnet, publicKey } },
    );
    const containers = [];
    for (let index = number; index < APPS * REPLICAS; index += HOSTS - 1) {
      const name = `app${Math.floor(index / REPLICAS)}`;
      const address = numberToAddress(parseCidr(subnet).first + 2 + containers.length);
      containers.push({
        ...randomContainer(Math.random),
        stack,
        app: name,
        appUid: name,
        version: 1,
        specHash: version.specHash,
        replica: index % REPLICAS,
        address,
      });
    }
    return { ...hostRecordOf(hostId, containers), addresses: [] };
  });
  const deployments = app.deployments.map((deployment) => ({ ...deployment, replicas: REPLICAS }));
  for (let index = 0; index < APPS; index++) {
    const [name, id] = [`app${index}`, `${index}`.padStart(route.id.length, '0')];
    const own = { stack, app: name, appUid: name };
    const address = numberToAddress(parseCidr(appAddressRange).first + 1 + index);
    writes.push(
      { key: appRecords.key(stack, name), value: { ...app, name, uid: name, deployments } },
      { key: versionRecords.key(stack, name, 1), value: { ...version, ...own } },
      { key: appAddressRecords.key(stack, name), value: { ...own, address, claimedAt: allocation.claimedAt } },
      { key: routeRecords.key(stack, name, id), value: { ...route, ...own, id, path: `/${name}` } },
    );
  }
  const committed = catalog.commit(catalog.draft(writes));
  for (const record of records) deliver(record);
  await Promise.all([committed, mesh.clock.advance(30_000)]);
  assert((dataplane.state?.containers.length ?? 0) >= APPS * REPLICAS, 'the agent must accept the records');
  return records;
}
