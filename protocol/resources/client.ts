import type { RouteName, UntypedRequest } from '../api-client.ts';
import type { AnyValues } from './fields.ts';
import { pascalCase, pluralOf, type ResourceId, type ResourceKind, type TypeOf } from './resource.ts';

/** Returns the `operationId` of a kind's route. `verb` is `list`, `get`, `put`, `delete` or an action. */
export function routeOf({ name, collection }: ResourceKind, verb: string): RouteName {
  if (collection === undefined && (verb === 'list' || verb === 'get')) return 'getSettings';
  if (collection === undefined && verb === 'delete') return 'deleteSetting';
  return `${verb}${pascalCase(verb === 'list' ? pluralOf(name) : name)}` as RouteName;
}

/** An item after a change. `changed` names the fields whose value is different, and is empty if nothing was changed. */
type Saved<K extends ResourceKind> = TypeOf<K, 'item'> & {
  readonly isNew: boolean;
  readonly changed: readonly string[];
};

/** Reads and changes the items of any kind through the API. */
export class ResourceClient {
  readonly #send: (route: RouteName, request: UntypedRequest) => Promise<unknown>;

  /** @param send returns the body of the response, and throws the client's usual error for a refusal */
  constructor(send: (route: RouteName, request: UntypedRequest) => Promise<unknown>) {
    this.#send = send;
  }

  /** Returns the items that the caller may read. A setting has one item, or none if it is not set. */
  async list<K extends ResourceKind>(kind: K): Promise<TypeOf<K, 'item'>[]> {
    const items: TypeOf<K, 'item'>[] = [];
    let cursor: string | undefined;
    do {
      const page = Object(await this.#send(routeOf(kind, 'list'), { query: { cursor } }));
      items.push(...(kind.collection ? page.items : [page[kind.name] ?? []].flat()));
      cursor = page.nextCursor;
    } while (cursor !== undefined);
    return items;
  }

  /** Returns one item of a collection. */
  get<K extends ResourceKind>(kind: K, id: ResourceId): Promise<TypeOf<K, 'item'>> {
    return this.#onItem(kind, 'get', id);
  }

  /** Creates or changes an item. A dry run has the same errors, except those that need a request to another server. */
  put<K extends ResourceKind>(kind: K, id: ResourceId, change: TypeOf<K, 'change'>, isDryRun = false) {
    return this.#onItem<Saved<K>>(kind, 'put', id, change, isDryRun ? { dryRun: true } : {});
  }

  delete(kind: ResourceKind, id: ResourceId, options: AnyValues = {}): Promise<void> {
    return this.#onItem(kind, 'delete', id, undefined, options);
  }

  act(kind: ResourceKind, action: string, id: ResourceId, values: AnyValues = {}): Promise<void> {
    return this.#onItem(kind, action, id, values);
  }

  #onItem<T>(kind: ResourceKind, verb: string, { name, team }: ResourceId, body?: object, query = {}): Promise<T> {
    const request = { params: { name, setting: kind.name }, query: { team, ...query }, body };
    return this.#send(routeOf(kind, verb), request) as Promise<T>;
  }
}
