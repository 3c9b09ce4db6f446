import type { App } from '../../../protocol/schemas/workloads/app.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { mapReadable } from '../../foundation/catalog/core/reading.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { Emitter } from '../../foundation/lib/emitter.ts';
import type { Sleeper } from '../../traffic/ingress/core/proxy-state.ts';
import { appOfKey } from '../../workloads/apps/controller/define-per-app.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';
import { keyOf, sleeperOf, type Unit, unitsOf, usesSleep } from './core/units.ts';

/** Indexes the apps that use sleep, by `stack/app`. */
export class SleepingApps {
  /** Announces the apps of the stacks in which such an app, or the stack record, has changed. */
  readonly changed = new Emitter<[readonly string[]]>();
  readonly #catalog: Catalog;
  readonly #byStack: RecordIndex<App>;
  #sleepers: ReadonlyMap<string, Sleeper> | undefined;

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
    this.#byStack = new RecordIndex(catalog, appRecords.prefix(), (app) => (usesSleep(app) ? [app.stack] : []));
    catalog.onChange((keys) => {
      const affected = [...new Set(keys.flatMap((key) => this.#affectedBy(key)))];
      if (affected.length === 0) return;
      this.#sleepers = undefined;
      this.changed.emit(affected);
    });
  }

  keys(): string[] {
    return this.#byStack.terms().flatMap((stack) => this.#appsOf(stack).map(keyOf));
  }

  unitsIn(stack: string): Unit[] {
    return unitsOf(catalogViewOf(this.#catalog), stack, this.#appsOf(stack));
  }

  /** Returns the same map until one of these apps changes. */
  sleepers(): ReadonlyMap<string, Sleeper> {
    this.#sleepers ??= new Map(
      mapReadable(this.#byStack.terms(), (stack) =>
        this.unitsIn(stack).flatMap((unit) => {
          const sleeper = sleeperOf(unit, ownerOf(catalogViewOf(this.#catalog), 'stack', stack));
          return unit.apps.map((app) => [keyOf(app), sleeper] as const);
        }),
      ),
    );
    return this.#sleepers;
  }

  #appsOf(stack: string): App[] {
    return this.#byStack.get(stack).map(({ value }) => value);
  }

  #affectedBy(key: string): string[] {
    if (ownerRecords.owns(key)) return this.keys();
    if (!appRecords.owns(key) && !stackRecords.owns(key)) return [];
    const apps = this.#appsOf(key.split('/')[1] ?? '').map(keyOf);
    return this.#sleepers?.has(appOfKey(key)) ? [...apps, appOfKey(key)] : apps;
  }
}
