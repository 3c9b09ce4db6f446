import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';

/**
 * A place where later modules add behaviour to the module that defines it. `T` is the type of one implementation.
 * A point with keys, such as command kinds, is a function that takes the keys and returns this, so `T` can depend on them.
 */
export interface ExtensionPoint<T> {
  /** The owner and the name of the export, such as `catalog.commandCheck`. */
  readonly name: string;
  /** Says what an implementation does. It is shown in `docs/reference/commands.md`. */
  readonly description: string;
  readonly keys?: readonly string[];
  /** Whether only one implementation may exist, or one for each key. */
  readonly isExclusive?: boolean;
  /** Never set. It only carries the type. */
  readonly type?: () => T;
}

/** Defines an extension point. Export it from the module's `extension-points.ts`. */
export const definePoint = <T>(point: Omit<ExtensionPoint<T>, 'type'>): ExtensionPoint<T> => point;

/** An extension point that exactly one later module fills. */
export interface ProviderPoint<T> extends ExtensionPoint<T> {
  /**
   * Stands in for that module when the simulator runs an agent without it. A real agent never uses it.
   * It must refuse whatever needs the module, with `missingModule`, and never ignore it.
   */
  readonly default: T;
}

/** Defines an extension point that exactly one later module fills. Read it with `Extensions.one`. */
export const defineProvider = <T>(point: Omit<ProviderPoint<T>, 'type' | 'isExclusive'>): ProviderPoint<T> => ({
  ...point,
  isExclusive: true,
});

/** Refuses work that needs the module in `folder`, such as `storage/volumes`. @throws ShoalError conflict */
export function missingModule(folder: string): never {
  throw new ShoalError('conflict', msg('lib.missing-module', { folder }));
}

/** The `adds` of a module's declaration: the points that it extends, each under a name of its choice. */
export type Additions = Readonly<Record<string, ExtensionPoint<unknown>>>;

/** The `adds` that a module's factory returns: one implementation for each name in its declaration. */
export type Implementations<Declared> = {
  readonly [Name in keyof Declared]: Declared[Name] extends ExtensionPoint<infer T> ? T : never;
};

/** The dependency of a module that defines extension points. */
export interface WithExtensions {
  readonly extensions: Pick<Extensions, 'all' | 'one'>;
}

/** What one module has declared, and what its factory has returned for that. */
export interface Contributor {
  readonly folder: string;
  readonly declared?: Additions | undefined;
  readonly implementations?: Readonly<Record<string, unknown>> | undefined;
}

const slotOf = (name: string, key: string | undefined): string => (key === undefined ? name : `${name} for ${key}`);

/** Holds the implementations of all extension points in one agent. */
export class Extensions {
  readonly #usesDefaults: boolean;
  #slots: ReadonlyMap<string, readonly unknown[]> | undefined;

  /** @param usesDefaults whether modules are left out on purpose. Otherwise a point that no module fills is a programmer error */
  constructor({ usesDefaults = false } = {}) {
    this.#usesDefaults = usesDefaults;
  }

  /** Takes the implementations of all modules, and asserts that they match the declarations. The daemon calls it once. */
  connect(contributors: readonly Contributor[]): void {
    const slots = new Map<string, readonly unknown[]>();
    for (const { folder, declared = {}, implementations = {} } of contributors) {
      const unmatched = new Set(Object.keys(declared)).symmetricDifference(new Set(Object.keys(implementations)));
      if (unmatched.size > 0) throw new Error(`${folder} must both declare and implement ${[...unmatched].join(', ')}`);
      for (const [name, point] of Object.entries(declared)) {
        for (const key of point.keys ?? [undefined]) {
          const slot = slotOf(point.name, key);
          if (point.isExclusive && slots.has(slot)) throw new Error(`${folder} adds a second ${slot}`);
          slots.set(slot, [...(slots.get(slot) ?? []), implementations[name]]);
        }
      }
    }
    this.#slots = slots;
  }

  /**
   * Returns the implementations of a point, or of one of its keys, in the order of the modules and of their declarations.
   * A factory must not call it, because the later modules do not exist yet.
   */
  all<T>({ name, keys }: ExtensionPoint<T>): readonly T[] {
    if (this.#slots === undefined) throw new Error(`${name} was read before all modules were created`);
    return (this.#slots.get(slotOf(name, keys?.[0])) ?? []) as readonly T[];
  }

  /** Returns the implementation of a point that one module fills. */
  one<T>(point: ProviderPoint<T>): T {
    const found = this.all(point);
    if (found.length === 0 && this.#usesDefaults) return point.default;
    if (found.length !== 1) throw new Error(`${found.length} modules add ${slotOf(point.name, point.keys?.[0])}`);
    return found[0] as T;
  }
}
