import Type from 'typebox';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { IpAddress, type Reachability } from '../../../protocol/schemas/foundation/reachability.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { EventsServices } from '../events/index.ts';
import type { Clock } from '../lib/clock.ts';
import { type Controller, type Controllers, type Result, watch } from '../lib/controllers/controller.ts';
import { canonicalJson } from '../lib/core/canonical-json.ts';
import { elapsedMs } from '../lib/elapsed.ts';
import type { Calls } from '../mesh/calls.ts';
import { defineCall } from '../mesh/define-call.ts';
import type { Transport } from '../mesh/transport.ts';
import { detectNat, isLoss, isTranslated, mayBeTranslated, type NatReport } from './core/detect-nat.ts';
import { agentAt, hostsIn } from './core/host-addresses.ts';
import type { HostChanges } from './host-changes.ts';
import type { MeshView } from './mesh-view.ts';
import { memberRecords, reachabilityRecords } from './records.ts';

/** How many members a host asks until one of them sees a translated address. From then on, it asks all of them. */
const SAMPLE = 3;
/** How many members are asked at once. */
const BATCH = 8;
/** The pause before the second round, which must confirm every change. */
const CONFIRM_MS = 500;
/** How long a loss of reachability must last, and the pause between rounds during that time. */
const LOSS_MS = 60_000;
const LOSS_ROUND_MS = 10_000;
/** A host that joined this recently has never been reachable, so it need not wait for `LOSS_MS`. */
const NEW_HOST_MS = 300_000;
/** The interval at which a host with a translated address asks again, for example to notice a new port forward. */
const RECHECK_MS = 300_000;

const checkCall = defineCall('nat.check', {
  request: Type.Object({ shouldDial: Type.Boolean() }),
  response: Type.Object({
    source: Type.Optional(IpAddress),
    reachesOwn: Type.Boolean(),
    reachesSource: Type.Boolean(),
  }),
  timeoutMs: 12_000,
});

/** What the operator has said about this host's network. */
interface NatSettings {
  /** Overrides the detection. */
  readonly isBehindNat?: boolean | undefined;
  /** The addresses for visitors. */
  readonly publicAddresses?: readonly string[] | undefined;
}

export interface NatDetectorDeps extends Pick<EventsServices, 'events'> {
  readonly hostId: HostId;
  readonly name: string;
  readonly natSettings?: NatSettings;
  readonly transport: Transport;
  readonly calls: Calls;
  readonly catalog: Catalog;
  readonly view: MeshView;
  readonly hostChanges: HostChanges;
  readonly controllers: Controllers;
  readonly clock: Clock;
}

/** Asks other members how they see this host, and publishes the result. Behind NAT, it keeps connections to all reachable members. */
export class NatDetector {
  readonly #deps: NatDetectorDeps;
  readonly #detection: Controller;
  /** Each member's latest answer. A new connection to the member discards it, because either side may have moved. */
  readonly #answers = new Map<HostId, Promise<NatReport | undefined>>();
  #answersSinceMs = 0;
  #addresses = '';
  #isDialling = false;
  #pending: { readonly json: string; readonly sinceMs: number } | undefined;

  constructor(deps: NatDetectorDeps) {
    this.#deps = deps;
    const { hostId, transport, calls, view, hostChanges, controllers } = deps;
    calls.serve(checkCall, ({ shouldDial }, { from }) => this.#report(from, shouldDial));
    const isOwnChange = (id: HostId) => id === hostId && this.#addresses !== this.#ownAddresses();
    this.#detection = controllers.define({
      name: 'nat-detection',
      watches: [
        watch(hostChanges.record, (record) => (isOwnChange(record.hostId) ? 'all' : [])),
        watch(hostChanges.status, () => (this.#isDialling ? 'all' : [])),
      ],
      reconcile: (_key, signal) => this.#detect(signal),
    });
    transport.onLink((peer, state) => {
      if (state === 'down' || !(this.#hasResult() || this.#isDetecting())) return;
      this.#answers.delete(peer);
      this.#detection.wake('', CONFIRM_MS);
    });
    controllers.define({
      name: 'nat-connections',
      watches: [watch(hostChanges.status, (id) => (id === hostId || view.isBehindNat(hostId) ? 'all' : []))],
      reconcile: () => this.#keepConnections(),
    });
  }

  /** Publishes a change of this host's addresses now. No event announces one. */
  checkAddresses(): void {
    if (this.#addresses !== this.#ownAddresses()) this.#detection.wake();
  }

  /** Dials only the caller's published addresses and the source of its connection, so the call cannot be used to scan other machines. */
  async #report(from: HostId, shouldDial: boolean): Promise<NatReport> {
    const { transport, view } = this.#deps;
    const remote = transport.nat.sourceOf(from);
    const source = remote === view.tunnelAddressOf(from) ? undefined : remote;
    const own = view.addressesOf(from);
    const reaches = async (addresses: readonly string[]) =>
      shouldDial && (await Promise.all(addresses.map((each) => transport.nat.identify(each)))).includes(from);
    const [reachesOwn, reachesSource] = await Promise.all([reaches(own), reaches(agentAt(source, own))]);
    return { ...(source !== undefined && { source }), reachesOwn, reachesSource };
  }

  #ownAddresses(): string {
    const { transport } = this.#deps;
    return [...transport.addresses(), transport.nat.globalIpv6()].join();
  }

  #hasResult(): boolean {
    return this.#deps.view.reachabilityOf(this.#deps.hostId).lanPeers !== undefined;
  }

  #isDetecting(): boolean {
    const { natSettings, transport } = this.#deps;
    return natSettings?.isBehindNat ?? mayBeTranslated(hostsIn(transport.addresses()), transport.nat.interfaces());
  }

  async #detect(signal: AbortSignal): Promise<Result> {
    const { hostId, view, catalog, clock, natSettings } = this.#deps;
    const { publicAddresses: _, ...current } = view.reachabilityOf(hostId);
    const addresses = this.#ownAddresses();
    if (addresses !== this.#addresses || clock.monotonicMs() - this.#answersSinceMs >= RECHECK_MS) this.#forget();
    this.#addresses = addresses;
    if (!this.#isDetecting()) {
      // A host whose link is down has no address to check either. It keeps its result until it is online again.
      const others = view.memberIds().filter((id) => id !== hostId);
      const mayBeOffline = this.#hasResult() && others.length > 0;
      const isOffline = mayBeOffline && ![...(await this.#ask(others, signal)).values()].some(Boolean);
      return this.#publish(isOffline ? current : {});
    }
    const found = await this.#survey(current, signal);
    const joinedAt = catalog.get(memberRecords.key(hostId))?.value.joinedAt ?? '';
    const isFirst = current.lanPeers === undefined && elapsedMs(clock, Date.parse(joinedAt)) < NEW_HOST_MS;
    const wasReachable = !natSettings?.isBehindNat && (current.isBehindNat ? current.wasReachable : !isFirst);
    const next = { ...found, ...(found.isBehindNat && wasReachable && { wasReachable }) };
    const json = canonicalJson(next);
    if (json !== canonicalJson(current)) {
      const isDeclared = natSettings?.isBehindNat === true && !current.isBehindNat;
      const isHeld = !isFirst && !isDeclared && isLoss(current, next, view.memberIds());
      if (this.#pending?.json !== json) this.#pending = { json, sinceMs: clock.monotonicMs() };
      if (clock.monotonicMs() - this.#pending.sinceMs < (isHeld ? LOSS_MS : CONFIRM_MS)) {
        this.#forget();
        await this.#publish(current);
        return { requeueAfterMs: isHeld ? LOSS_ROUND_MS : CONFIRM_MS };
      }
    }
    this.#pending = undefined;
    await this.#publish(next);
    return { requeueAfterMs: this.#isDialling ? RECHECK_MS : undefined };
  }

  #forget(): void {
    this.#answers.clear();
    this.#answersSinceMs = this.#deps.clock.monotonicMs();
  }

  /** Asks the members that have not answered yet. They dial back only once there is a sign of NAT. */
  async #survey(current: Reachability, signal: AbortSignal): Promise<Reachability> {
    const { hostId: self, view, transport, natSettings } = this.#deps;
    const isDeclared = natSettings?.isBehindNat === true;
    const interfaces = transport.nat.interfaces();
    const alive = view.aliveIds().filter((id) => id !== self);
    if (!this.#isDialling && !isDeclared && current.lanPeers === undefined) {
      // Members in another address range are the most likely to be beyond a router.
      const isNear = (id: HostId) =>
        interfaces.some((ip) => view.directAddressOf(id)?.startsWith(`${ip.split('.')[0]}.`));
      const rank = (id: HostId) => {
        if (view.isBehindNat(id)) return 2;
        return isNear(id) ? 1 : 0;
      };
      const sample = await this.#ask(alive.toSorted((a, b) => rank(a) - rank(b)).slice(0, SAMPLE), signal);
      if (![...sample.values()].some((report) => isTranslated(report, interfaces))) return {};
      this.#forget();
    }
    this.#isDialling = true;
    const reports = await this.#ask(alive, signal);
    const members = view
      .memberIds()
      .filter((hostId) => hostId !== self)
      .map((hostId) => ({ hostId, isBehindNat: view.isBehindNat(hostId), report: reports.get(hostId) }));
    return detectNat({ current, isDeclared, interfaces, members });
  }

  async #ask(hostIds: readonly HostId[], signal: AbortSignal): Promise<Map<HostId, NatReport | undefined>> {
    const { transport, calls } = this.#deps;
    const reports = new Map<HostId, NatReport | undefined>();
    const request = { shouldDial: this.#isDialling };
    const ask = async (hostId: HostId): Promise<void> => {
      const answer =
        this.#answers.get(hostId) ??
        transport.nat.connectOut(hostId).then(() => calls.tryCall(hostId, checkCall, request, { signal }));
      this.#answers.set(hostId, answer);
      reports.set(hostId, await answer);
    };
    for (let at = 0; at < hostIds.length; at += BATCH) await Promise.all(hostIds.slice(at, at + BATCH).map(ask));
    signal.throwIfAborted();
    return reports;
  }

  async #publish(detected: Reachability): Promise<void> {
    const { hostId, name: host, view, catalog, transport, events, natSettings } = this.#deps;
    const publicAddresses = [...(natSettings?.publicAddresses ?? [transport.nat.globalIpv6() ?? []].flat())];
    const value = { ...detected, ...(publicAddresses.length > 0 && { publicAddresses }) };
    const before = view.reachabilityOf(hostId);
    if (canonicalJson(value) === canonicalJson(before)) return;
    await catalog.commit(catalog.draft([{ key: reachabilityRecords.key(hostId), value }]));
    const { isBehindNat, wasReachable, observedAddress } = value;
    if (isBehindNat === before.isBehindNat && observedAddress === before.observedAddress) return;
    const address = observedAddress ?? hostsIn(transport.addresses())[0] ?? '';
    const isLost = wasReachable && !before.isBehindNat;
    if (isLost) {
      const message = msg('hosts.event-inbound-lost', { host, address });
      events.record({ kind: 'host.inbound-lost', host: hostId, message });
      return;
    }
    const message = msg(isBehindNat ? 'hosts.event-behind-nat' : 'hosts.event-reachable', { host, address });
    events.record({ kind: 'host.reachability', host: hostId, message });
  }

  /** Dead members are kept too: when one returns, it cannot dial this host. */
  async #keepConnections(): Promise<void> {
    const { hostId, view, transport } = this.#deps;
    const { isBehindNat, observedAddress } = view.reachabilityOf(hostId);
    const reachable = isBehindNat ? view.memberIds().filter((id) => !view.isBehindNat(id)) : [];
    transport.nat.keep(isBehindNat || observedAddress !== undefined ? reachable : undefined);
  }
}
