import type { Autoscaler, AutoscaleStatus } from '../../../protocol/schemas/stacks/autoscale.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import { settingOf, targetsOf } from '../../../protocol/stacks/autoscale-settings.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { RecordKey } from '../../foundation/catalog/core/record-kind.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Controller, Controllers, Result } from '../../foundation/lib/controllers/controller.ts';
import { isStackStopped } from '../../workloads/apps/core/stopped-stacks.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { autoscalersOf } from './core/writes.ts';
import { DeploymentScaler, type DeploymentScalerDeps } from './deployment-scaler.ts';
import type { CollectLoad, Load } from './load-collector.ts';

/** The interval at which hosts sample their containers. */
const ROUND_MS = 5_000;

export interface AutoscaleControllerDeps extends DeploymentScalerDeps {
  readonly controllers: Controllers;
  readonly collectLoad: CollectLoad;
  readonly isAppPaused: (app: string) => boolean;
}

export const autoscalerId = ({ stack, app, cluster }: Autoscaler): string => `${stack}/${app}/${cluster}`;

/** Evaluates the policies of this steward's apps. One controller collects the load for all of them, and wakes the other for each. */
export class AutoscaleController {
  readonly #deps: AutoscaleControllerDeps;
  /** Apps by the ids of their autoscalers. */
  readonly #apps: RecordIndex<App>;
  /** `load` is present until it has been evaluated. */
  readonly #own = new Map<string, { readonly scaler: DeploymentScaler; load?: Load }>();
  readonly #collecting: Controller;
  readonly #scaling: Controller;

  constructor(deps: AutoscaleControllerDeps) {
    const { catalog, controllers } = deps;
    const idsOf = (app: App | undefined) => (app === undefined ? [] : autoscalersOf(app).map(autoscalerId));
    const common = { requires: ['synced', 'host-records'], retry: { firstMs: ROUND_MS, maxMs: ROUND_MS } } as const;
    this.#deps = deps;
    this.#apps = new RecordIndex(catalog, appRecords.prefix(), idsOf);
    this.#collecting = controllers.define({ ...common, name: 'autoscaling-load', reconcile: () => this.#collect() });
    this.#scaling = controllers.define({
      ...common,
      name: 'autoscaling',
      watches: [watchRecords(catalog, [appRecords], (key) => idsOf(catalog.get(key as RecordKey<App>)?.value))],
      keys: () => this.#apps.terms(),
      stewardKey: (id) => `${appRecords.prefix()}${appOf(id)}`,
      reconcile: (id) => this.#scale(id),
      forget: (id) => this.#own.delete(id),
    });
  }

  /** Returns autoscalers without their status: by default, all of the mesh. */
  all(ids = this.#apps.terms().sort()): Autoscaler[] {
    return ids.flatMap((id) =>
      this.#apps.get(id).flatMap(({ value }) => autoscalersOf(value).filter((each) => autoscalerId(each) === id)),
    );
  }

  /** Returns undefined unless this member evaluates the autoscaler. */
  statusOf(id: string): AutoscaleStatus | undefined {
    return this.#own.get(id)?.scaler.status;
  }

  async #scale(id: string): Promise<Result> {
    const [autoscaler] = this.all([id]);
    const isStopped = autoscaler !== undefined && isStackStopped(catalogViewOf(this.#deps.catalog), autoscaler.stack);
    if (autoscaler === undefined || isStopped || this.#deps.isAppPaused(appOf(id))) {
      this.#own.delete(id);
      return { requeueAfterMs: autoscaler && ROUND_MS };
    }
    if (this.#own.size === 0) this.#collecting.wake();
    const { scaler = new DeploymentScaler(autoscaler, this.#deps), load } = this.#own.get(id) ?? {};
    if (load !== undefined) await scaler.step(load);
    this.#own.set(id, { scaler });
  }

  async #collect(): Promise<Result> {
    const { view, collectLoad } = this.#deps;
    const ids = [...this.#own.keys()];
    if (ids.length === 0) return;
    const own = this.all(ids);
    const usingUsage = own.filter(({ policy }) => targetsOf(policy).some(({ metric }) => settingOf(metric) !== 'rps'));
    const load = await collectLoad(
      usingUsage.flatMap(({ stack, app, cluster }) =>
        view.containersOf(stack, app).filter((c) => c.cluster === cluster),
      ),
      own.flatMap(({ stack, app, policy }) => (policy.requestsPerSecond === undefined ? [] : `${stack}/${app}`)),
    );
    for (const id of ids) {
      const entry = this.#own.get(id);
      if (entry !== undefined) entry.load = load;
      this.#scaling.wake(id);
    }
    return { requeueAfterMs: ROUND_MS };
  }
}

const appOf = (id: string): string => id.slice(0, id.lastIndexOf('/'));
