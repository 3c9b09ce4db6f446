import type { HostId } from '../../../../protocol/ids.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { PlaceAction } from '../core/deploy/plan-types.ts';
import { PlacementBackoff } from './placement-backoff.ts';

interface DeploymentBackoffsDeps {
  readonly view: Pick<MeshView, 'intentOf'>;
  readonly clock: Clock;
}

/** Holds the two placement backoffs of one deployment, and shortens them when a change may let the next attempt succeed. */
export class DeploymentBackoffs {
  readonly #deps: DeploymentBackoffsDeps;
  /** The backoff for missing replicas. */
  readonly missing: PlacementBackoff;
  /** The backoff for replacements, whose old containers keep running meanwhile. */
  readonly replacement: PlacementBackoff;
  /** The hosts that were alive at the start of the last step. The view returns the same array until that set changes. */
  #alive: readonly HostId[] = [];
  /** The labels and cordons of those hosts, as JSON. They are read only after a failed attempt. */
  #intents: string | undefined;
  /** The hosts with usable volumes in the last plan that placed replicas. */
  #volumeHosts: readonly HostId[] = [];

  constructor(deps: DeploymentBackoffsDeps) {
    this.#deps = deps;
    this.missing = new PlacementBackoff(deps.clock);
    this.replacement = new PlacementBackoff(deps.clock);
  }

  /** Ends both backoffs when a host has come up, and shortens them when a user has labelled or uncordoned one. */
  retryIfHostsChanged(alive: readonly HostId[]): void {
    const hasNewHost = alive !== this.#alive && alive.some((hostId) => !this.#alive.includes(hostId));
    this.#alive = alive;
    if (hasNewHost) {
      this.missing.retryNow();
      this.replacement.retryNow();
    }
    this.#retryIfHostsWereEdited();
  }

  #retryIfHostsWereEdited(): void {
    const { view } = this.#deps;
    const failed = [this.missing, this.replacement].filter(({ hasFailed }) => hasFailed);
    const before = this.#intents;
    this.#intents = failed.length > 0 ? JSON.stringify(this.#alive.map((id) => view.intentOf(id))) : undefined;
    const wereEdited = before !== undefined && before !== this.#intents;
    if (wereEdited) for (const backoff of failed) backoff.retrySoon();
  }

  /** Ends the backoff for missing replicas when a volume that they are waiting for has been restored or has moved. */
  retryIfVolumesChanged(placements: readonly PlaceAction[]): void {
    if (placements.length === 0) return;
    const usable = placements.filter(({ volumeRefusal }) => volumeRefusal === undefined);
    const hosts = usable.flatMap(({ volumeHost }) => volumeHost ?? []);
    if (hosts.some((hostId) => !this.#volumeHosts.includes(hostId))) this.missing.retryNow();
    this.#volumeHosts = hosts;
  }
}
