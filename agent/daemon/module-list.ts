import type { Implementations } from '../foundation/lib/extensions.ts';
import type { ModuleInstance } from '../foundation/lib/module.ts';

/** Creates one module from its dependencies. It may replace them, or parts of the result. */
export type Adapt = <Deps extends object, Instance extends ModuleInstance>(
  folder: string,
  deps: Deps,
  create: (deps: Deps) => Instance,
) => Instance;

/** What a factory must return for the `adds` of its declaration. */
type Implementing<D> = D extends { readonly adds: infer Declared }
  ? { readonly adds: Implementations<Declared> }
  : unknown;

interface AnyModuleList {
  through(folder: string): AnyModuleList;
}

/**
 * Lists modules in order. Each receives the services of all earlier ones, and their APIs as `platform`, so the compiler rejects
 * a module that is added before something it needs. Names of services and API members must be unique across modules.
 */
export class ModuleList<Base, Services extends object, Api extends object, Declaration> {
  readonly folders: readonly string[];
  /** The declarations, in the order of the `instances` that `create` returns. */
  readonly declarations: readonly (Declaration & { readonly folder: string })[];
  /** Creates the modules of one agent. */
  readonly create: (
    base: Base,
    adapt?: Adapt,
  ) => { services: Services; api: Api; instances: readonly ModuleInstance[] };

  /** The list before its last module was added. */
  readonly #shorter: AnyModuleList | undefined;

  private constructor(
    folders: readonly string[],
    declarations: ModuleList<Base, Services, Api, Declaration>['declarations'],
    create: ModuleList<Base, Services, Api, Declaration>['create'],
    shorter?: AnyModuleList,
  ) {
    this.folders = folders;
    this.declarations = declarations;
    this.create = create;
    this.#shorter = shorter;
  }

  /** Starts a list. `Base` is what all modules can use. */
  static of<Base extends object>(): ModuleList<Base, Base, object, never> {
    return new ModuleList([], [], (base: Base) => ({ services: base, api: {}, instances: [] }));
  }

  /**
   * Returns the modules up to and including an area or a module, such as `images` or `workloads/apps`.
   * The type stays that of the whole list, although the services and APIs of the later modules are undefined.
   */
  through(folder: string): this {
    if (`${this.folders.at(-1)}/`.startsWith(`${folder}/`)) return this;
    if (this.#shorter === undefined) throw new Error(`there is no area or module "${folder}"`);
    return this.#shorter.through(folder) as this;
  }

  /** Adds a module that only provides code for later ones. */
  library(folder: string): ModuleList<Base, Services, Api, Declaration> {
    return new ModuleList([...this.folders, folder], this.declarations, this.create, this);
  }

  add<D extends object, S extends object = object, A extends object = object>(
    folder: string,
    declaration: D,
    create: (
      deps: Services & { readonly platform: Api },
      earlier: readonly ModuleInstance[],
    ) => ModuleInstance & { readonly services?: S; readonly api?: A } & NoInfer<Implementing<D>>,
  ): ModuleList<Base, Services & S, Api & A, Declaration | D> {
    return new ModuleList<Base, Services & S, Api & A, Declaration | D>(
      [...this.folders, folder],
      [...this.declarations, { ...declaration, folder }],
      (base: Base, adapt?: Adapt) => {
        const { services, api, instances } = this.create(base, adapt);
        const createWith = (deps: Services) => create({ ...deps, platform: api }, instances);
        const added = adapt === undefined ? createWith(services) : adapt(folder, services, createWith);
        return {
          services: merge(services, added.services),
          api: merge(api, added.api),
          instances: [...instances, added],
        };
      },
      this,
    );
  }
}

function merge<A extends object, B extends object>(base: A, added: B | undefined): A & B {
  const duplicate = Object.keys(added ?? {}).find((name) => name in base);
  if (duplicate !== undefined) throw new Error(`two modules provide "${duplicate}"`);
  return { ...base, ...added } as A & B;
}
