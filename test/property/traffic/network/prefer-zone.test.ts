import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ClientHosts } from '../../../../agent/traffic/network/core/client-hosts.ts';
import { localityOf, preferZone } from '../../../../agent/traffic/network/core/prefer-zone.ts';
import type { HostId } from '../../../../protocol/ids.ts';

const zone = fc.constantFrom('', 'a', 'b', 'c');
const endpoints = fc.array(
  fc.record({
    zone,
    version: fc.integer({ min: 1, max: 2 }),
    isCanary: fc.boolean(),
    weight: fc.constantFrom(0, 1, 1, 3, 1_000),
  }),
  { minLength: 1, maxLength: 12 },
);
const senders = fc.array(zone, { minLength: 2, maxLength: 9 }).filter((zones) => new Set(zones).size > 1);

const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
type Endpoints = Parameters<typeof preferZone>[0];
const localWeights = (all: Endpoints, from: string, zones: readonly string[]) =>
  preferZone(all, localityOf(from, zones)).map(({ localWeight }) => localWeight ?? Number.NaN);

it('keeps the share of each version and of the canaries, so an app with a weight always has an endpoint', async () => {
  await fc.assert(
    fc.property(endpoints, senders, (all, zones) => {
      const split = preferZone(all, localityOf(zones[0], zones));
      expect(split).toMatchObject(all);
      for (const side of Map.groupBy(split, ({ version, isCanary }) => `${version} ${isCanary}`).values())
        expect(sum(side.map(({ localWeight = 0 }) => localWeight))).toBe(100 * sum(side.map(({ weight }) => weight)));
      for (const { weight, localWeight = -1 } of split)
        expect(Number.isInteger(localWeight) && (weight === 0 ? localWeight === 0 : localWeight >= 0)).toBe(true);
    }),
  );
});

it('loads every replica as much as without zones, if all hosts send the same amount', async () => {
  await fc.assert(
    fc.property(endpoints, senders, (all, zones) => {
      const sent = zones.map((from) => localWeights(all, from, zones));
      for (const [index, { weight }] of all.entries()) {
        const mean = sum(sent.map((weights) => weights[index] ?? 0)) / zones.length;
        expect(Math.abs(mean - 100 * weight)).toBeLessThanOrEqual(1);
      }
    }),
  );
});

it("sends a replica at most twice its share if all clients are in this zone, and keeps each version's share", async () => {
  await fc.assert(
    fc.property(endpoints, senders, (all, zones) => {
      const locality = localityOf(zones[0], zones);
      const split = preferZone(all, locality && { ...locality, clientShare: 1 });
      for (const { weight, localWeight = -1 } of split)
        expect(localWeight >= 0 && localWeight <= 200 * weight + Math.sign(weight)).toBe(true);
      for (const side of Map.groupBy(split, ({ version, isCanary }) => `${version} ${isCanary}`).values())
        expect(sum(side.map(({ localWeight = 0 }) => localWeight))).toBe(100 * sum(side.map(({ weight }) => weight)));
    }),
  );
});

it('finds the client hosts of an app, and announces each change of them', async () => {
  const keys = ['a', 'b', 'c', 'd'];
  const container = fc.record({
    hostId: fc.constantFrom('h1' as HostId, 'h2' as HostId),
    networks: fc.subarray(['x', 'y']),
  });
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.constantFrom(...keys), fc.array(container, { maxLength: 2 }))), (changes) => {
      const clients = new ClientHosts();
      const running = new Map<string, (typeof changes)[number][1]>();
      const known = new Map<string, Set<string>>();
      for (const [changed, containers] of changes) {
        running.set(changed, containers);
        for (const key of [changed, ...clients.set(changed, containers)]) known.set(key, clients.of(key));
        for (const [key, own] of running) {
          const others = [...running].flatMap(([other, list]) => (other === key ? [] : list));
          const joined = own.flatMap(({ networks }) => networks);
          const reaching = others.filter(({ networks }) => networks.some((name) => joined.includes(name)));
          expect(known.get(key)).toEqual(new Set(reaching.map(({ hostId }) => hostId)));
        }
      }
    }),
  );
});

it.each([
  ['a zone with its share keeps its traffic', 'ab', 'aabb', [200, 0]],
  ['so does a zone with more', 'aab', 'ab', [150, 150, 0]],
  ['a single replica takes only its share', 'abbb', 'ab', [200, 67, 66, 67]],
  ['the rest goes where capacity is spare', 'abbccc', 'abc', [300, 0, 0, 100, 100, 100]],
  ['a zone without replicas uses the others', 'bc', 'abc', [100, 100]],
])('from zone a, %s', (_, replicas, hosts, expected) => {
  const all = [...replicas].map((zone) => ({ zone, version: 1, isCanary: false, weight: 1 }));
  expect(localWeights(all, 'a', [...hosts])).toEqual(expected);
});

it('prefers no zone if all senders are in one, or this host is not known yet', () => {
  expect(localityOf('a', ['a', 'a', undefined])).toBeUndefined();
  expect(localityOf(undefined, ['a', 'b'])).toBeUndefined();
});
