import type { Clock } from '../../../../agent/foundation/lib/clock.ts';
import type { Award, Bid } from '../../../../agent/workloads/placement/core/types.ts';
import type { HostAgent } from '../../../../agent/workloads/runtime/host-agent.ts';
import { type ContainerId, newId, type OperationId } from '../../../../protocol/ids.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { ResolvedSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { replicaReservationOf } from '../../../../protocol/workloads/replica-resources.ts';

export const MiB = 1024 ** 2;

/** Requests containers from one host, as an auctioneer does. */
export abstract class FakeAuctioneer {
  abstract readonly agent: HostAgent;
  abstract readonly clock: Clock;
  /** The default image. */
  readonly image: string = 'app:1';

  ask(spec: ResolvedSpec, replicas = 1, revision = '1/abc'): Promise<Bid> {
    const { image, ports = [], constraints = [] } = spec;
    const app = { stack: 'shop', app: 'web', appUid: 'ap_1', cluster: 'default' };
    const requirement = { ...app, revision, image, ...replicaReservationOf(spec), ports, constraints };
    return this.agent.ask({ auctionId: this.#id('operation'), requirement, replicas });
  }

  award(spec: ResolvedSpec, bid: Extract<Bid, { ok: true }>, replicas: number): Award {
    return {
      reservationId: bid.offer.reservationId,
      operationId: this.#id<OperationId>('operation'),
      stack: 'shop',
      app: 'web',
      appUid: 'ap_1',
      cluster: 'default',
      version: 1,
      specHash: 'abc',
      spec,
      assignments: Array.from({ length: replicas }, (_, replica) => ({
        containerId: this.#id<ContainerId>('container'),
        replica,
      })),
    };
  }

  /** Requests a bid and awards it. Returns the ids of the new containers. */
  async run(spec: Partial<ResolvedSpec> = {}, replicas = 1): Promise<readonly ContainerId[]> {
    const whole: ResolvedSpec = { image: this.image, memoryBytes: 64 * MiB, ...spec };
    const bid = await this.ask(whole, replicas);
    if (!bid.ok) throw new Error(bid.refusal.detail);
    const result = this.agent.award(this.award(whole, bid, replicas));
    if (!result.ok) throw new Error(JSON.stringify(result));
    return result.claims.map((claim) => claim.containerId);
  }

  state(id: ContainerId | undefined): ContainerState | undefined {
    return this.agent.record().containers.find((container) => container.id === id);
  }

  engineIdOf(id: ContainerId | undefined): string {
    return this.state(id)?.engineId ?? 'none';
  }

  #id<T extends string>(kind: 'container' | 'operation'): T {
    return newId<T>(kind, this.clock.nowMs(), () => this.clock.random());
  }
}
