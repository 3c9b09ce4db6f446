import { describe, expect, it } from 'vitest';
import { assemble } from '../../../../agent/daemon/assemble.ts';
import { eventRecords } from '../../../../agent/foundation/events/records.ts';
import { MeshView } from '../../../../agent/foundation/hosts/mesh-view.ts';
import { reachabilityRecords } from '../../../../agent/foundation/hosts/records.ts';
import { systemClock } from '../../../../agent/foundation/lib/system-clock.ts';
import type { FakeSite } from '../../../../agent/foundation/mesh/nat-fake.ts';
import { dnsHosts } from '../../../../agent/traffic/dns/dns-hosts.ts';
import { parseJoinToken } from '../../../../protocol/foundation/token.ts';
import type { CreatedToken } from '../../../../protocol/schemas/foundation/join-token.ts';
import { shortIdOf } from '../../../../protocol/schemas/traffic/nat-paths.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh, seeds } from '../../framework/agent-scenario.ts';
import { onHost } from '../../inspection/jobs/job-scenario.ts';

const server = (number: number): FakeSite => ({ address: `203.0.113.${number}` });
const home = (router: number, number = 2): FakeSite => ({
  address: `192.168.1.${number}`,
  lan: `home ${router}`,
  routerAddress: `198.51.100.${router}`,
});
const cloud = (number: number): FakeSite => ({
  address: `172.31.0.${number}`,
  lan: 'vpc',
  routerAddress: `192.0.2.${number}`,
  isForwarded: true,
});

const ALL_ALIVE = { status: () => ({ status: 'alive' as const, sinceMs: 0, incarnation: 0 }), isIsolated: () => false };

const onSites = (seed: number, sites: readonly FakeSite[], play: (mesh: MemoryMesh) => Promise<void>) =>
  onMesh({ hosts: sites.length, sites, seed, latencyMs: 10 }, play);
const hostOf = (mesh: MemoryMesh, number: number, via = 1) => mesh.host(via).platform.host(mesh.host(number).id);
const recordOf = (mesh: MemoryMesh, number: number) =>
  mesh.host(number).services.catalog.get(reachabilityRecords.key(mesh.host(number).id))?.value;
const eventKinds = (mesh: MemoryMesh) =>
  mesh
    .host(1)
    .services.catalog.list(eventRecords.prefix())
    .map(({ value }) => value.kind);
const changesOf = (mesh: MemoryMesh) => eventKinds(mesh).filter((kind) => kind === 'host.reachability').length;
const allAlive = (mesh: MemoryMesh) =>
  mesh.running.every(({ platform }) => platform.hosts().every(({ status }) => status === 'alive'));
const settled = async (mesh: MemoryMesh, ...behindNat: number[]) => {
  const isDetected = () => behindNat.every((number) => hostOf(mesh, number)?.isBehindNat);
  await mesh.until('the detection', () => isDetected() && allAlive(mesh));
  await mesh.advance(3_000);
};
const ingressHosts = async (mesh: MemoryMesh) =>
  (await mesh.settle(mesh.host(1).platform.ingress.status())).hosts.flatMap((h) => (h.selected ? h.hostName : []));
const move = (mesh: MemoryMesh, number: number, site: FakeSite) => mesh.network.place(mesh.host(number).id, site);

describe.each(seeds(1))('hosts behind NAT, seed %i', (seed) => {
  it('are detected, keep to their own LAN, take commands from each other, and serve no routes by default', () =>
    onSites(seed, [server(1), home(1), home(1, 3), home(2)], async (mesh) => {
      await settled(mesh, 2, 3, 4);
      expect(hostOf(mesh, 1)).not.toHaveProperty('isBehindNat');
      expect(hostOf(mesh, 4)).toMatchObject({ publicAddresses: ['198.51.100.2'], labels: { 'behind-nat': 'true' } });
      // h2 and h4 have the same private address.
      expect([2, 3, 4].map((number) => recordOf(mesh, number)?.lanPeers)).toEqual([
        [shortIdOf(mesh.host(3).id)],
        [shortIdOf(mesh.host(2).id)],
        [],
      ]);
      await deployed(mesh, 2, deployOf('far', 1, onHost(4)));
      await deployed(mesh, 4, deployOf('near', 1, onHost(2)));
      expect(eventKinds(mesh)).not.toContain('host.dead');

      const { body } = await mesh.run(2, { kind: 'token.create', expiresInMs: 60_000, maxUses: 1 });
      const { addresses } = parseJoinToken((body as CreatedToken).token);
      expect(addresses).toEqual([`/ip4/203.0.113.1/tcp/7421/p2p/${mesh.host(1).id}`]);

      expect(await ingressHosts(mesh)).toEqual(['h1']);
      expect(eventKinds(mesh)).not.toContain('catalog.conflict');
    }));

  it('keep serving routes if they were reachable, until an operator confirms the change', () =>
    onSites(seed, [server(1), cloud(2)], async (mesh) => {
      await mesh.until('the public address', () => recordOf(mesh, 2)?.observedAddress !== undefined);
      move(mesh, 2, { ...cloud(2), isForwarded: false });
      await mesh.until('the lasting change', () => eventKinds(mesh).includes('host.inbound-lost'), 90_000);
      mesh.kill(2);
      await mesh.restart(2);
      await settled(mesh, 2);
      expect(await ingressHosts(mesh)).toEqual(['h1', 'h2']);
      const view = new MeshView({ ...mesh.host(1).services, liveness: ALL_ALIVE, clock: systemClock });
      expect(dnsHosts(view, { selector: [] }).map(({ isIngress }) => isIngress)).toEqual([true, false]);

      mesh.kill(2);
      await mesh.restart(2, (adapters) => assemble({ ...adapters, natSettings: { isBehindNat: true } }));
      await settled(mesh, 2);
      expect(await ingressHosts(mesh)).toEqual(['h1']);
    }));

  it('are followed to a new address, and stay as they are through a partition and a restart', () =>
    onSites(seed, [server(1), home(1), home(1, 3)], async (mesh) => {
      await settled(mesh, 2, 3);
      for (const number of [2, 3]) move(mesh, number, { ...home(1, number), routerAddress: '198.51.100.9' });
      await mesh.until('the address', () => hostOf(mesh, 2)?.publicAddresses?.[0] === '198.51.100.9', 5_000);
      await mesh.advance(3_000);
      const [before, changes] = [recordOf(mesh, 2), changesOf(mesh)];
      mesh.partition([1], [2, 3]);
      await mesh.advance(15_000);
      expect(recordOf(mesh, 2)).toEqual(before);
      // h2 boots with its link down.
      mesh.partition([2], [3]);
      mesh.kill(2);
      move(mesh, 2, { address: '127.0.0.1' });
      await mesh.restart(2);
      await mesh.advance(2_000);
      expect(recordOf(mesh, 2)).toEqual(before);
      move(mesh, 2, { ...home(1), routerAddress: '198.51.100.9' });
      mesh.kill(2);
      await mesh.restart(2);
      mesh.heal();
      await settled(mesh);
      expect([recordOf(mesh, 2), changesOf(mesh)]).toEqual([before, changes]);
    }));

  it('with one-to-one NAT are reachable, also after a short outage of their firewall', () =>
    onSites(seed, [server(1), cloud(2), cloud(3), home(1)], async (mesh) => {
      await settled(mesh, 4);
      const reachable = { observedAddress: '192.0.2.2', lanPeers: [shortIdOf(mesh.host(3).id)] };
      expect(recordOf(mesh, 2)).toEqual(reachable);
      await deployed(mesh, 4, deployOf('web', 1, onHost(2)));
      move(mesh, 2, { ...cloud(2), isFirewalled: true });
      await mesh.advance(20_000);
      expect(recordOf(mesh, 2)).toEqual(reachable);
    }));

  it('are not assumed on a LAN whose firewall refuses connections, but can be declared', () =>
    onSites(seed, [home(1), home(1, 3)], async (mesh) => {
      move(mesh, 2, { ...home(1, 3), isFirewalled: true });
      await mesh.advance(5_000);
      expect(recordOf(mesh, 2)).toBeUndefined();
      mesh.kill(2);
      const natSettings = { isBehindNat: true, publicAddresses: ['203.0.113.80'] };
      await mesh.restart(2, (adapters) => assemble({ ...adapters, natSettings }));
      await settled(mesh, 2);
      expect(hostOf(mesh, 2)?.publicAddresses).toEqual(['203.0.113.80']);
      mesh.kill(2);
      await mesh.restart(2, (adapters) => assemble({ ...adapters, natSettings: { isBehindNat: false } }));
      await mesh.until('the end of the declaration', () => hostOf(mesh, 2)?.isBehindNat === undefined, 5_000);
    }));
});
