import type { HostId } from '../../protocol/ids.ts';
import { type ImageOperationRecord, isImageOperation } from '../../protocol/schemas/operation.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { operationRecords } from '../catalog/records.ts';
import type { Steward } from '../catalog/steward.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { ReconcileLoop } from '../lib/reconcile-loop.ts';
import { stewardOf } from '../mesh/core/rendezvous.ts';
import { changeOperation } from '../operations/change-operation.ts';
import { operationWrite } from '../operations/core/lifecycle.ts';
import { evaluateImageOperation } from './core/evaluate-image-operation.ts';
import { runningImageOperations } from './core/image-operations.ts';
import type { ImagePeers } from './image-peers.ts';
import { imageSettingsRecord } from './records.ts';

/** Host reports trigger an evaluation. This periodic one catches hosts that have stopped reporting. */
const SWEEP_MS = 5_000;
const DEBOUNCE_MS = 50;
const RETRY_MS = 1_000;

export interface ImageOperationsDeps {
  readonly catalog: Pick<Catalog, 'get' | 'list'>;
  readonly steward: Pick<Steward, 'change'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly peers: ImagePeers;
  readonly view: Pick<MeshView, 'host'>;
  readonly clock: Clock;
  readonly log: Log;
  readonly isReady: () => boolean;
}

/** Finishes image operations while this member is their steward. All state is in the catalog and host records, so any successor can continue. */
export class ImageOperations {
  readonly #deps: ImageOperationsDeps;
  readonly #rounds: ReconcileLoop;

  constructor(deps: ImageOperationsDeps) {
    this.#deps = deps;
    this.#rounds = new ReconcileLoop({
      ...{ clock: deps.clock, log: deps.log, what: 'evaluating image operations' },
      ...{ soonMs: DEBOUNCE_MS, everyMs: SWEEP_MS, retryMs: RETRY_MS },
      round: async () => {
        for (const operation of this.#stewardedOperations()) await this.#evaluate(operation);
      },
    });
  }

  start(): void {
    this.#rounds.start();
  }

  stop(): void {
    this.#rounds.stop();
  }

  /** Called when a host reports progress, or when an operation is created or cancelled. */
  wake(): void {
    this.#rounds.wake();
  }

  #stewardedOperations(): readonly ImageOperationRecord[] {
    const { catalog, peers, isReady } = this.#deps;
    if (!isReady() || stewardOf(imageSettingsRecord.key(), peers.alive()) !== peers.hostId) return [];
    return runningImageOperations(catalog);
  }

  async #evaluate({ id }: ImageOperationRecord): Promise<void> {
    const { catalog, view, clock } = this.#deps;
    await changeOperation(this.#deps, imageSettingsRecord.key(), () => {
      const current = catalog.get(operationRecords.key(id))?.value;
      if (current === undefined || !isImageOperation(current) || current.state !== 'running') return [];
      const evaluation = evaluateImageOperation(current, {
        hostOf: (hostId: HostId) => view.host(hostId),
        nowMs: clock.nowMs(),
      });
      return evaluation.state === 'running' ? [] : [operationWrite(evaluation.record)];
    });
  }
}
