import assert from 'node:assert';
import { canonicalJson } from '../../../../agent/foundation/lib/core/canonical-json.ts';
import { messageBytes } from '../../../../agent/foundation/mesh/codec/gossip.ts';
import { applyPatch, createPatch } from '../../../../agent/foundation/mesh/codec/host-patch.ts';
import { deltaId } from '../../../../agent/foundation/mesh/core/gossip/delta-id.ts';
import type { Delta, GossipMessage } from '../../../../agent/foundation/mesh/core/messages.ts';
import type { SignedHostRecord } from '../../../../agent/foundation/mesh/core/records/host-record.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import { type Member, MeshWorld } from '../../../../test/sim/foundation/mesh/mesh-world.ts';
import { calmNetwork } from '../../../../test/sim/framework/network.ts';
import { intBetween } from '../../../../test/sim/framework/rng.ts';
import { median, round, spread } from '../results.ts';
import { hostRecordOf, randomContainer } from './host-records.ts';

const HOSTS = 300;
const CONTAINERS = 10_000;
const CHANGE_EVERY_MS = 100;
/** The broadcast tree forms during the first changes, so they are not counted. */
const WARM_UP_MS = 7_000;
const MEASURE_MS = 15_000;
const SETTLE_MS = 2_000;
/** The length prefix, the yamux header, and Noise's length and tag. Every message counts as a frame of its own. */
const FRAME_BYTES = 3 + 12 + 18;
/** The Ethernet, IPv4 and TCP headers of a segment, and its payload at an MTU of 1,500. */
const HEADER_BYTES = 66;
const SEGMENT_BYTES = 1_448;

interface Change {
  readonly record: SignedHostRecord;
  readonly base: SignedHostRecord | undefined;
  restored?: Delta;
  readonly atMs: number;
  /** When each other host first had this record or a later one. */
  readonly seenAtMs: Map<HostId, number>;
}

/**
 * Runs the real mesh cores and codec on 300 simulated hosts with 10,000 containers, at a mean one-way latency of 5 ms.
 * Ten times a second, a random host replaces a container with one of a new app and image. Returns the time until the
 * last host sees a change, and each host's traffic. Bandwidth limits, CPU time and handshakes are not simulated.
 */
export function measureGossip({ seed = 1 } = {}) {
  const mesh = new MeshWorld({ seed, members: HOSTS, network: calmNetwork, idLength: 52, isSettled: true });
  const { world } = mesh;
  const hosts = populate(mesh);
  const changes = new Map<string, Change>();
  mesh.onReceive = (member, from, message) => restore(mesh, changes, member, from, message);
  mesh.onEffect = ({ hostId }, effect) => {
    if (effect.type !== 'deliver-host') return;
    for (const { record, seenAtMs } of changes.values()) {
      const isIncluded = record.hostId === effect.record.hostId && record.sequence <= effect.record.sequence;
      if (isIncluded && !seenAtMs.has(hostId)) seenAtMs.set(hostId, world.nowMs);
    }
  };
  const change = (): void => {
    const host = hosts[intBetween(world.rng, 0, HOSTS - 1)];
    assert(host !== undefined);
    const { member, containers } = host;
    containers[intBetween(world.rng, 0, containers.length - 1)] = randomContainer(world.rng);
    const record = nextRecord(member, containers);
    const base = member.mesh.hosts.get(member.hostId)?.signed;
    const patch = createPatch(record, base);
    changes.set(deltaId({ kind: 'host', record }), { record, base, atMs: world.nowMs, seenAtMs: new Map() });
    mesh.step(member.hostId, { type: 'publish-host', record, patch });
  };
  for (let atMs = SETTLE_MS; atMs < WARM_UP_MS + MEASURE_MS; atMs += CHANGE_EVERY_MS) world.after(atMs, change);
  world.run(WARM_UP_MS);
  const kBPerSecond = measureTraffic(mesh);
  world.run(SETTLE_MS);
  const measured = [...changes.values()].filter(({ atMs }) => atMs >= WARM_UP_MS);
  const delaysMs = measured.map(({ atMs, seenAtMs }) =>
    seenAtMs.size === HOSTS - 1 ? Math.max(...seenAtMs.values()) - atMs : Number.POSITIVE_INFINITY,
  );
  const recordBytes = round(median(measured.map(({ record }) => record.payload.length)));
  return { hosts: HOSTS, containers: CONTAINERS, recordBytes, visibleMs: spread(delaysMs), kBPerSecond };
}

/** Spreads the containers over the hosts, and gives every member the first record of every host. */
function populate(mesh: MeshWorld) {
  const members = mesh.running;
  return members.map((member, index) => {
    const length = Math.ceil((CONTAINERS - index) / HOSTS);
    const containers = Array.from({ length }, () => randomContainer(mesh.world.rng));
    const record = nextRecord(member, containers);
    for (const other of members) other.mesh.hosts.put(record, 0);
    return { member, containers };
  });
}

function nextRecord(member: Member, containers: readonly ContainerState[]): SignedHostRecord {
  member.sequence += 1;
  const { hostId, sequence, disk } = member;
  const payload = new TextEncoder().encode(canonicalJson(hostRecordOf(hostId, containers)));
  return { hostId, incarnation: disk.incarnation, sequence, payload, signature: new Uint8Array(64) };
}

/** Applies a patch as `MeshService` does. Members with the same base share the result, to save time and memory. */
function restore(
  { world }: MeshWorld,
  changes: ReadonlyMap<string, Change>,
  member: Member,
  from: HostId,
  message: GossipMessage,
): GossipMessage | undefined {
  if (message.type !== 'delta' || message.delta.kind !== 'host') return message;
  const held = member.mesh.hosts.get(message.delta.record.hostId)?.signed;
  const change = changes.get(message.id);
  assert(change !== undefined);
  if (held === change.base && change.restored !== undefined) return { ...message, delta: change.restored };
  const whole = applyPatch(message, held);
  if (whole === undefined) world.send(member.hostId, from, { type: 'graft', ids: [message.id] });
  if (whole === message || whole?.delta.kind !== 'host') return whole;
  assert(Buffer.compare(change.record.payload, whole.delta.record.payload) === 0);
  change.restored = { ...whole.delta, record: change.record };
  return { ...whole, delta: change.restored };
}

/** Runs the mesh and counts the bytes of all messages, with their headers and a TCP ACK for every second segment. */
function measureTraffic({ world, ids }: MeshWorld) {
  const sent = new Map<string, number>();
  const received = new Map<string, number>();
  const count = (from: string, to: string, bytes: number): void => {
    sent.set(from, (sent.get(from) ?? 0) + bytes);
    received.set(to, (received.get(to) ?? 0) + bytes);
  };
  world.onSend = (from, to, message) => {
    const bytes = messageBytes(message) + FRAME_BYTES;
    const segments = Math.ceil(bytes / SEGMENT_BYTES);
    count(from, to, bytes + segments * HEADER_BYTES);
    count(to, from, Math.ceil(segments / 2) * HEADER_BYTES);
  };
  world.run(MEASURE_MS);
  const rate = (...counters: Map<string, number>[]) => {
    const rates = ids.map((id) => counters.reduce((sum, bytes) => sum + (bytes.get(id) ?? 0), 0) / MEASURE_MS);
    return { mean: round(rates.reduce((a, b) => a + b) / HOSTS), worst: round(Math.max(...rates)) };
  };
  return { sent: rate(sent), received: rate(received), total: rate(sent, received) };
}
