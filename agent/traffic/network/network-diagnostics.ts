import { messageOfError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../protocol/messages/message.ts';
import type { NetworkCheck } from '../../../protocol/schemas/traffic/network.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { compareText } from '../../foundation/lib/core/order.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import { checkOf, dnsCheck, peerChecks } from './core/network-checks.ts';
import type { HostSettings } from './core/network-state.ts';
import { pathChecks } from './core/path-checks.ts';
import type { Dataplane } from './dataplane.ts';
import type { NetworkController } from './network-controller.ts';

const CONCURRENT_PROBES = 16;
/** Hosts that have not been probed by then are reported as not checked. */
const RUN_TIMEOUT_MS = 20_000;

export interface NetworkDiagnosticsDeps {
  readonly hostId: HostId;
  readonly dataplane: Pick<Dataplane, 'status' | 'probe'>;
  readonly controller: Pick<NetworkController, 'applied' | 'problem' | 'isFailing'>;
  readonly view: Pick<MeshView, 'hostIds' | 'nameOf' | 'recordOf' | 'pathsOf' | 'abilitiesOf'>;
  /** False if the container network is turned off on this host. */
  readonly isOn: boolean;
  /** Returns the checks that later modules add. */
  readonly extraChecks: () => readonly (() => Promise<readonly NetworkCheck[]>)[];
}

/** Checks this host's network service, and the tunnel, MTU and DNS to every other host. */
export class NetworkDiagnostics {
  readonly #deps: NetworkDiagnosticsDeps;
  #running: Promise<readonly NetworkCheck[]> | undefined;

  constructor(deps: NetworkDiagnosticsDeps) {
    this.#deps = deps;
  }

  /** Runs the checks. Concurrent callers share one run, which limits the probes that API clients can cause. */
  run(): Promise<readonly NetworkCheck[]> {
    this.#running ??= this.#run(deadlineAfter(RUN_TIMEOUT_MS)).finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  async #run(signal: AbortSignal): Promise<readonly NetworkCheck[]> {
    const { hostId, dataplane, controller, view, isOn } = this.#deps;
    const host = view.nameOf(hostId);
    const failed = (reason: Message) => [
      checkOf('service', host, false, msg('network.check-service-failed', { host, reason })),
    ];
    if (!isOn) return [checkOf('service', host, true, msg('network.check-off', { host }))];
    try {
      const { problem } = await dataplane.status(signal);
      const state = controller.applied?.state;
      if (problem !== undefined || state === undefined || controller.isFailing)
        return failed(problem ?? controller.problem);
      const { subnet, range } = state;
      return [
        checkOf('service', host, true, msg('network.check-service-ok', { host, subnet, range })),
        dnsCheck(host, subnet, await dataplane.probe(subnet, 'full', signal)),
        ...(
          await Promise.all([this.#checkOthers(state, signal), ...this.#deps.extraChecks().map((check) => check())])
        ).flat(),
      ];
    } catch (error) {
      return failed(messageOfError(error));
    }
  }

  async #checkOthers(state: HostSettings, signal: AbortSignal): Promise<NetworkCheck[]> {
    const { hostId, view } = this.#deps;
    const checks: NetworkCheck[] = [];
    const waiting = view
      .hostIds()
      .filter((id) => id !== hostId)
      .values();
    const work = async (): Promise<void> => {
      for (const id of waiting) checks.push(...(await this.#checkHost(id, state, signal)));
    };
    await Promise.all(Array.from({ length: CONCURRENT_PROBES }, work));
    const workers = new Set(
      view.hostIds().flatMap((id) => (view.abilitiesOf(id).isReachedDirectly ? [] : view.nameOf(id))),
    );
    // Each pair is listed once. This host's own paths have been probed.
    for (const id of state.nat?.hostIds ?? []) {
      const host = view.nameOf(id);
      const self = view.nameOf(hostId);
      const paths = view.pathsOf(id).filter(({ hostName }) => hostName > host && hostName !== self);
      // Workers that share no network have no tunnel, which looks like a relayed path.
      const used = paths.filter(
        ({ hostName, kind }) => kind !== 'relayed' || !workers.has(host) || !workers.has(hostName),
      );
      checks.push(...pathChecks(host, state.port, used));
    }
    return checks.sort((a, b) => compareText(a.hostName, b.hostName));
  }

  async #checkHost(hostId: HostId, state: HostSettings, signal: AbortSignal): Promise<NetworkCheck[]> {
    const { dataplane, view } = this.#deps;
    const host = view.nameOf(hostId);
    const peer = state.peers.find((each) => each.hostId === hostId);
    if (peer === undefined) return [checkOf('service', host, true, msg('network.check-no-subnet', { host }))];
    try {
      const probe = await dataplane.probe(peer.subnet, 'full', signal);
      const { hasOwnFault, problem } = view.recordOf(hostId)?.network ?? {};
      const relay = state.nat?.paths?.[hostId]?.relay;
      if (probe.isReachable || peer.isLost || !hasOwnFault)
        return peerChecks(state, peer, host, probe, relay && view.nameOf(relay));
      if (problem === undefined) return [checkOf('service', host, true, msg('network.check-no-subnet', { host }))];
      return [
        checkOf('tunnel', host, false, msg('network.check-service-failed', { host, reason: fromDetail(problem) })),
      ];
    } catch (error) {
      return [checkOf('tunnel', host, false, msg('network.check-not-run', { host, reason: messageOfError(error) }))];
    }
  }
}
