import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { type Catalog, catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { readApp } from '../core/apps.ts';
import type { WithVolumePlacement } from '../core/deploy/version-volumes.ts';
import { readAppOperation } from '../core/operations.ts';
import { decideTurn, needsTurn, PEER_SETTLE_MS, type Peer } from '../core/rollout/peer-turns.ts';
import type { StepContext } from './define-per-app.ts';
import type { DeploymentState } from './deployment-state.ts';
import type { OperationWriter } from './operation-writer.ts';
import type { RolloutDriver } from './rollout-driver.ts';

/** The records of other apps do not wake an app's controller. */
const PEERS_RECHECK_MS = 500;

interface PeerGateDeps extends StepContext, WithVolumePlacement {
  readonly catalog: Catalog;
  readonly view: Pick<MeshView, 'containersOf'>;
  readonly operations: OperationWriter;
  readonly rollout: Pick<RolloutDriver, 'abort' | 'restartDeadlines'>;
  readonly clock: Clock;
}

/** Holds back the rollout of one deployment until it has its turn among its peers. `core/rollout/peer-turns.ts` has the rules. */
export class PeerGate {
  readonly #deps: PeerGateDeps;
  /** When this steward first saw the operation that needs a turn. */
  #seen = { operationId: '', sinceMs: 0 };

  constructor(deps: PeerGateDeps) {
    this.#deps = deps;
  }

  /** Returns true if the step must end, because the rollout waits or has been given up. */
  async holds({ activeRollout, containers }: DeploymentState): Promise<boolean> {
    if (activeRollout === undefined) return false;
    const { catalog, operations, rollout, volumePlacement, requeueAfter } = this.#deps;
    const { app, deployment, operation } = activeRollout;
    const { awaitedPeers = [] } = operation;
    if (!needsTurn({ ...activeRollout, containers })) {
      // Its container has gone down while it waited, or it is being reverted.
      if (awaitedPeers.length > 0) await operations.setAwaitedPeers(operation, []);
      return false;
    }
    // An app that has been waited for still counts if its revert gives it another image.
    const names = new Set([...volumePlacement().peersOf(app), ...awaitedPeers.map((peer) => peer.app)]);
    if (names.size === 0) return false;
    // A paused rollout replaces nothing, so it must not take the turn.
    if (deployment.rollout.paused !== undefined) return false;

    requeueAfter(PEERS_RECHECK_MS);
    rollout.restartDeadlines();
    const isSettled = this.#seenForMs(operation.id) >= PEER_SETTLE_MS;
    const peers = [...names].sort().flatMap((name) => this.#readPeer(app.stack, name));
    const before = awaitedPeers.flatMap(
      ({ operationId }) => readAppOperation(catalogViewOf(catalog), operationId) ?? [],
    );
    const turn = decideTurn(operation, peers, before);
    // A revert has nothing to return to, so it does not give up.
    if (turn.is === 'given-up' && deployment.rollout.reverting === undefined) {
      const message = msg('apps.peer-failed', { app: app.name, other: turn.failed.app, id: turn.failed.id });
      await rollout.abort(activeRollout, problemOf('conflict', message, operation.id));
    } else if (turn.is === 'waiting') {
      await operations.setAwaitedPeers(operation, turn.awaited);
    } else if (isSettled) {
      await operations.takeTurn(operation);
    }
    return true;
  }

  #seenForMs(operationId: string): number {
    const nowMs = this.#deps.clock.monotonicMs();
    if (this.#seen.operationId !== operationId) this.#seen = { operationId, sinceMs: nowMs };
    return nowMs - this.#seen.sinceMs;
  }

  #readPeer(stack: string, name: string): Peer[] {
    const records = catalogViewOf(this.#deps.catalog);
    const app = readApp(records, stack, name);
    const all = this.#deps.view.containersOf(stack, name).filter(({ appUid }) => appUid === app?.uid);
    return (app?.deployments ?? []).flatMap((deployment) => {
      const operation = readAppOperation(records, deployment.operationId);
      const containers = all.filter(({ cluster }) => cluster === deployment.cluster);
      return operation === undefined ? [] : { deployment, operation, containers };
    });
  }
}
