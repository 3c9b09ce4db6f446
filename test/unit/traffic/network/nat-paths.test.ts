import { describe, expect, it } from 'vitest';
import { type PathFacts, pathBetween } from '../../../../agent/foundation/hosts/core/path-between.ts';
import {
  candidatesOf,
  type DirectPath,
  type DirectPathFacts,
  NO_DIRECT_PATH,
  stepDirectPath,
} from '../../../../agent/traffic/network/core/direct-path.ts';
import { type RelayHealth, relayCandidates, stepRelays } from '../../../../agent/traffic/network/core/relays.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { PathReport } from '../../../../protocol/schemas/traffic/nat-paths.ts';

const id = (name: string) => name as HostId;

describe('pathBetween', () => {
  const relays = ['r1', 'r2', 'r3'];
  const viewOf = (reports: Record<string, Partial<PathReport>>, zones: Record<string, string> = {}): PathFacts => ({
    memberIds: () => [...relays, ...Object.keys(reports)].map(id),
    host: (hostId) => ({
      labels: { zone: zones[hostId] ?? hostId },
      record: reports[hostId] && { paths: { relays, direct: [], ...reports[hostId] } },
    }),
  });

  it.each([
    ['both report a handshake', { direct: ['b'] }, { direct: ['a'] }, { kind: 'direct' }],
    ['only one does', { direct: ['b'] }, { relays: ['r2'] }, { kind: 'relayed', relay: 'r2' }],
    ['they share no relay', { relays: ['r1'] }, { relays: ['r2'] }, { kind: 'none' }],
    ['their relay was evicted', { relays: ['gone'] }, { relays: ['gone'] }, { kind: 'none' }],
  ])('gives both ends the same path if %s', (_case, a, b, expected) => {
    const view = viewOf({ a, b });
    expect([pathBetween(view, id('a'), id('b')), pathBetween(view, id('b'), id('a'))]).toEqual([expected, expected]);
  });

  it('spreads pairs over the relays, unless one is in the zone of an end', () => {
    const others = Array.from({ length: 30 }, (_, index) => `b${index}`);
    const reports = Object.fromEntries(['a', ...others].map((name) => [name, {}]));
    const used = (view: PathFacts) => new Set(others.map((other) => pathBetween(view, id('a'), id(other))?.relay));
    expect(used(viewOf(reports))).toEqual(new Set(relays));
    expect(used(viewOf(reports, { a: 'home', r2: 'home' }))).toEqual(new Set(['r2']));
  });
});

describe('relays', () => {
  it('are few in a large mesh, and hosts in different zones share some', () => {
    const inZone = (zone: number) =>
      relayCandidates(Array.from({ length: 300 }, (_, n) => ({ hostId: id(`r${n}`), isInOwnZone: n % 50 === zone })));
    expect(inZone(1)).toHaveLength(6);
    expect(new Set(inZone(1)).intersection(new Set(inZone(2))).size).toBe(4);
  });

  it('survive a lost probe, and are held back after a failure only while another works', () => {
    let relays: Parameters<typeof stepRelays>[0] = { working: [], heldUntilMs: new Map() };
    const step = (nowMs: number, a: RelayHealth, b: RelayHealth) => {
      relays = stepRelays(relays, new Map([a, b].map((health, index) => [id('ab'.charAt(index)), health])), nowMs);
      return relays.working.join('');
    };
    expect(step(0, 'responds', 'unsure')).toBe('a');
    expect(step(1_000, 'unsure', 'responds')).toBe('ab');
    expect(step(2_000, 'fails', 'responds')).toBe('b');
    expect(step(3_000, 'responds', 'responds')).toBe('b');
    expect(step(4_000, 'responds', 'fails')).toBe('a');
    expect(step(35_000, 'responds', 'responds')).toBe('ab');
  });
});

describe('a direct path', () => {
  const self = { publicEndpoint: '198.51.100.1:7423', privateAddress: '192.168.1.2', port: 7_423 };
  const peer = { publicEndpoint: '198.51.100.2:1024', privateAddress: '192.168.1.3', port: 7_423 };
  const base = { self, peer, isSilent: false, handshakeAtMs: 0, isConfirmed: false, isFailing: false, hasRelay: true };
  const START_MS = 6_010_000;
  const step = (path: DirectPath, nowMs: number, facts: Partial<DirectPathFacts> = {}) =>
    stepDirectPath(path, { ...base, nowMs, ...facts });
  const connect = (path: DirectPath, nowMs: number) =>
    step(step(path, nowMs), nowMs, { handshakeAtMs: nowMs, isConfirmed: true });

  it('is tried at the observed port, the original port and the private address, which comes first behind one router', () => {
    expect(candidatesOf(self, peer)).toEqual(['198.51.100.2:1024', '198.51.100.2:7423', '192.168.1.3:7423']);
    expect(candidatesOf({ ...self, publicEndpoint: '198.51.100.2:7423' }, peer)[0]).toBe('192.168.1.3:7423');
  });

  it('is tried by both ends in the same minute, with pauses in which routers forget the last attempt', () => {
    const attemptsFrom = (startMs: number) => {
      const attempts = new Map<number, string>();
      let [path, lastSentMs] = [NO_DIRECT_PATH, 0];
      for (let nowMs = startMs; nowMs < START_MS + 240_000; nowMs += 1_000) {
        path = step(path, nowMs);
        if (path.phase !== 'trying') continue;
        if (path.sinceMs === nowMs) expect(nowMs - lastSentMs).toBeGreaterThan(30_000);
        attempts.set(path.sinceMs, path.endpoint);
        lastSentMs = nowMs;
      }
      return [...attempts].slice(-3);
    };
    expect(attemptsFrom(START_MS + 23_000)).toEqual(attemptsFrom(START_MS));
    expect(new Set(attemptsFrom(START_MS).map(([, endpoint]) => endpoint)).size).toBe(3);
  });

  it('is not offered because of an old handshake, and is withdrawn if the other end does not confirm it', () => {
    const trying = step(NO_DIRECT_PATH, START_MS);
    expect(step(trying, START_MS + 1_000, { handshakeAtMs: START_MS - 5_000 }).phase).toBe('trying');
    const offered = step(trying, START_MS + 1_000, { handshakeAtMs: START_MS });
    expect([offered.phase, step(offered, START_MS + 16_000).phase]).toEqual(['offered', 'waiting']);
  });

  it('is kept when it fails and nothing could replace it', () => {
    const direct = connect(NO_DIRECT_PATH, START_MS);
    const phaseIf = (facts: Partial<DirectPathFacts>) =>
      step(direct, START_MS, { isConfirmed: true, isFailing: true, ...facts }).phase;
    expect([phaseIf({ isSilent: true }), phaseIf({ hasRelay: false }), phaseIf({})]).toEqual([
      'direct',
      'direct',
      'waiting',
    ]);
  });

  it('is tried ever more rarely if it keeps failing after its handshake', () => {
    let [path, nowMs] = [NO_DIRECT_PATH, 6_000_000];
    const waitsMin = Array.from({ length: 9 }, () => {
      path = step(connect(path, nowMs), nowMs, { isConfirmed: true, isFailing: true });
      const waitMs = path.phase === 'waiting' ? path.untilMs - nowMs : 0;
      nowMs += waitMs;
      return waitMs / 60_000;
    });
    expect(waitsMin).toEqual([1, 2, 3, 5, 10, 19, 38, 60, 60]);
  });
});
