import { settingOf, targetsOf } from '../../protocol/autoscale-settings.ts';
import { ShoalError } from '../../protocol/errors.ts';
import type { Autoscaler, AutoscaleStatus } from '../../protocol/schemas/autoscale.ts';
import { appRecords } from '../apps/records.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Log } from '../lib/log.ts';
import { ReconcileLoop } from '../lib/reconcile-loop.ts';
import { autoscalersOf } from './core/writes.ts';
import { DeploymentScaler, type DeploymentScalerDeps } from './deployment-scaler.ts';
import type { CollectLoad } from './load-collector.ts';

/** The interval at which hosts sample their containers. */
const ROUND_MS = 5_000;

export interface AutoscaleControllerDeps extends DeploymentScalerDeps {
  readonly view: DeploymentScalerDeps['view'] & Pick<MeshView, 'stewardOf'>;
  readonly collectLoad: CollectLoad;
  /** Checks whether this member has synced enough state to act. */
  readonly isReady: () => boolean;
  readonly isAppPaused: (app: string) => boolean;
  readonly log: Log;
}

export const autoscalerId = ({ group, app, cluster }: Autoscaler): string => `${group}/${app}/${cluster}`;

/** Evaluates the policies of the apps that this member is the steward of. Without any policy in the mesh, it has no timer. */
export class AutoscaleController {
  readonly #deps: AutoscaleControllerDeps;
  /** The autoscalers of the apps that have any, by the app's key. */
  readonly #byApp = new Map<string, readonly Autoscaler[]>();
  #scalers = new Map<string, DeploymentScaler>();
  #loop: ReconcileLoop | undefined;
  #unsubscribe = () => {};

  constructor(deps: AutoscaleControllerDeps) {
    this.#deps = deps;
  }

  start(): void {
    const { catalog } = this.#deps;
    this.#unsubscribe = catalog.onChange((keys) => this.#index(keys));
    this.#index(catalog.list(appRecords.prefix()).map(({ key }) => key));
  }

  stop(): void {
    this.#unsubscribe();
    this.#loop?.stop();
  }

  /** Returns all autoscalers of the mesh, without their status. */
  all(): Autoscaler[] {
    return [...this.#byApp.values()].flat();
  }

  /** Returns undefined unless this member evaluates the autoscaler. */
  statusOf(id: string): AutoscaleStatus | undefined {
    return this.#scalers.get(id)?.status;
  }

  #index(keys: readonly string[]): void {
    for (const key of keys) {
      if (!appRecords.owns(key)) continue;
      const app = this.#deps.catalog.get(key)?.value;
      const autoscalers = app === undefined ? [] : autoscalersOf(app);
      if (autoscalers.length === 0) this.#byApp.delete(key);
      else this.#byApp.set(key, autoscalers);
    }
    if (this.#byApp.size === 0) {
      this.#loop?.stop();
      this.#loop = undefined;
      this.#scalers.clear();
    } else if (this.#loop === undefined) {
      const timing = { soonMs: 0, everyMs: ROUND_MS, retryMs: ROUND_MS };
      this.#loop = new ReconcileLoop({ ...this.#deps, ...timing, what: 'autoscaling', round: () => this.#round() });
      this.#loop.start();
    }
  }

  async #round(): Promise<void> {
    const { view, hostId, isReady, isAppPaused, collectLoad, log } = this.#deps;
    const isOwn = (key: string) =>
      view.stewardOf(key) === hostId && !isAppPaused(key.slice(appRecords.prefix().length));
    const own = [...this.#byApp].flatMap(([key, all]) => (isReady() && isOwn(key) ? all : []));
    this.#scalers = new Map(
      own.map((autoscaler) => {
        const id = autoscalerId(autoscaler);
        return [id, this.#scalers.get(id) ?? new DeploymentScaler(autoscaler, this.#deps)];
      }),
    );
    if (own.length === 0) return;
    const usingUsage = own.filter(({ policy }) => targetsOf(policy).some(({ metric }) => settingOf(metric) !== 'rps'));
    const load = await collectLoad(
      usingUsage.flatMap(({ group, app, cluster }) =>
        view.containersOf(group, app).filter((c) => c.cluster === cluster),
      ),
      own.flatMap(({ group, app, policy }) => (policy.requestsPerSecond === undefined ? [] : `${group}/${app}`)),
    );
    const steps = [...this.#scalers].map(([id, scaler]) =>
      scaler.step(load).catch((error: unknown) => {
        if (!(error instanceof ShoalError)) throw error;
        log.debug({ autoscaler: id, error }, 'autoscaling failed and will be retried');
      }),
    );
    await Promise.all(steps);
  }
}
