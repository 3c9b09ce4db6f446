import type { ModuleInstance } from '../lib/module.ts';

/**
 * Creates modules one after another. Each receives the services of all earlier ones, so the compiler rejects a module that is added
 * before something it needs. Names of services and API members must be unique across modules.
 */
export class ModuleChain<Services extends object, Api extends object> {
  readonly services: Services;
  readonly api: Api;
  readonly instances: readonly ModuleInstance[];

  private constructor(services: Services, api: Api, instances: readonly ModuleInstance[]) {
    this.services = services;
    this.api = api;
    this.instances = instances;
  }

  /** Starts a chain with the adapters that all modules can use. */
  static from<Adapters extends object>(adapters: Adapters): ModuleChain<Adapters, object> {
    return new ModuleChain(adapters, {}, []);
  }

  add<S extends object = object, A extends object = object>(
    create: (
      deps: Services,
      earlier: readonly ModuleInstance[],
      api: Api,
    ) => ModuleInstance & { readonly services?: S; readonly api?: A },
  ): ModuleChain<Services & S, Api & A> {
    const instance = create(this.services, this.instances, this.api);
    return new ModuleChain(merge(this.services, instance.services), merge(this.api, instance.api), [
      ...this.instances,
      instance,
    ]);
  }
}

function merge<A extends object, B extends object>(base: A, added: B | undefined): A & B {
  const duplicate = Object.keys(added ?? {}).find((name) => name in base);
  if (duplicate !== undefined) throw new Error(`two modules provide "${duplicate}"`);
  return { ...base, ...added } as A & B;
}
