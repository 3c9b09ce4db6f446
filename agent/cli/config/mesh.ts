import type { ApiArgs, ApiItem, ApiResponse, CallRoute, ListRoute } from '../../../protocol/api-client.ts';
import { exitCodes } from '../../../protocol/errors.ts';
import { commandOf } from '../../../protocol/health/actions.ts';
import { namespaceOf } from '../../../protocol/images/image-reference.ts';
import { withoutUnit } from '../../../protocol/resources/notation.ts';
import type { Stack, StackPart } from '../../../protocol/schemas/stacks/stack.ts';
import type { OwnedKind } from '../../../protocol/schemas/tenancy/team.ts';
import type { Team } from '../../../protocol/schemas/tenancy/team-requests.ts';
import type { Network } from '../../../protocol/schemas/traffic/network.ts';
import { CliError, hasCode } from '../cli-error.ts';
import type { Api } from '../client/api.ts';
import { printableLine } from '../view/format.ts';

/** What an export or a prune covers. */
export type Scope = 'mesh' | { readonly team: string } | { readonly stack: string };

/** The sections whose entries a team can own. */
const OWNED_SECTIONS: Readonly<Record<string, OwnedKind>> = {
  stacks: 'stack',
  networks: 'network',
  clusters: 'cluster',
  namespaces: 'namespace',
  repositories: 'namespace',
  domains: 'domain',
};

/** Checks whether a scope can have entries in a top-level section. */
export const hasSection = (scope: Scope, section = ''): boolean =>
  scope === 'mesh' || ('stack' in scope ? section === 'stacks' : section === 'teams' || section in OWNED_SECTIONS);

interface MeshOptions {
  readonly scope?: Scope | undefined;
  /** The stacks to read besides those of the scope. */
  readonly stacks?: readonly string[];
  /** Whether an export shows the values of variables. It is absent in an apply. */
  readonly withValues?: boolean;
  readonly isPruning?: boolean;
  /** The routes to which the files give a policy. */
  readonly routesWithPolicy?: readonly { readonly names: readonly string[]; readonly targetPort: number }[];
}

/** The mesh as one caller sees it before any change. Each thing is read once. */
export class Mesh {
  readonly api: Api;
  readonly options: MeshOptions;
  readonly me: ApiResponse<'getMe'>;
  readonly teams: readonly Team[];
  readonly #responses = new Map<string, Promise<unknown>>();

  private constructor(api: Api, options: MeshOptions, me: ApiResponse<'getMe'>, teams: readonly Team[]) {
    this.api = api;
    this.options = options;
    this.me = me;
    this.teams = teams;
  }

  static async read(api: Api, options: MeshOptions): Promise<Mesh> {
    // Lists leave out what is unreadable. An export would lack it, and a later apply would prune it.
    const unreadable = (await api.list('listProblems')).find(({ kind }) => kind === 'mesh.record-unreadable');
    if (unreadable !== undefined)
      throw new CliError(exitCodes.conflict, printableLine(unreadable.detail), { next: commandOf(unreadable.next) });
    return new Mesh(api, options, await api.call('getMe'), await api.list('listTeams'));
  }

  list<N extends ListRoute>(name: N, ...args: ApiArgs<N>): Promise<ApiItem<N>[]> {
    return this.#once([name, args], () => this.api.list(name, ...(args as never)));
  }

  /** Checks whether a list lacks a name. If the caller may not read the list, the API decides when the change is sent. */
  async lacks(list: 'listUsers' | 'listHosts' | 'listRepositories', name: string): Promise<boolean> {
    try {
      const items: readonly { readonly name: string }[] = await this.list(list);
      return items.every((item) => item.name !== name);
    } catch (error) {
      if (hasCode(error, 'forbidden')) return false;
      throw error;
    }
  }

  /** Returns undefined if the thing does not exist. */
  find<N extends CallRoute>(name: N, ...args: ApiArgs<N>): Promise<ApiResponse<N> | undefined> {
    return this.#once([name, args], async () => (await this.api.find(name, ...(args as never))).item);
  }

  ownerOf(kind: OwnedKind, name: string): string | undefined {
    return this.teams.find(({ owned }) => owned.some((each) => each.kind === kind && each.name === name))?.name;
  }

  /** Checks whether the entry at these keys is in the scope. */
  isInScope([section = '', name = '']: readonly string[]): boolean {
    const { scope } = this.options;
    if (scope === undefined || scope === 'mesh') return scope === 'mesh';
    if ('stack' in scope) return section === 'stacks' && name === scope.stack;
    const kind = OWNED_SECTIONS[section];
    if (kind === undefined) return section === 'teams' && name === scope.team;
    return this.ownerOf(kind, section === 'repositories' ? namespaceOf(name) : name) === scope.team;
  }

  /** Returns the stacks that matter, with their overrides and other parts. */
  allStacks(): Promise<Stack[]> {
    return this.#once('stacks', async () => {
      const stacks: Stack[] = [];
      for (const { name } of await this.list('listStacks')) {
        const isWanted = this.options.stacks?.includes(name) || this.isInScope(['stacks', name]);
        const found = isWanted ? await this.find('getStack', { params: { stack: name } }) : undefined;
        if (found) stacks.push(found);
      }
      return stacks;
    });
  }

  /** Collects something from each stack that is not temporary. */
  async fromStacks<T>(read: (stack: Stack) => Promise<readonly T[]> | readonly T[]): Promise<T[]> {
    const found: T[] = [];
    for (const stack of await this.allStacks())
      if (whyTemporary(stack) === undefined) found.push(...(await read(stack)));
    return found;
  }

  /** Collects something from those items of a list that are in such a stack. */
  async fromItems<I extends { readonly stack?: string }, T>(
    items: Promise<readonly I[]>,
    read: (item: I, stack: Stack) => Promise<T | undefined> | T | undefined,
  ): Promise<T[]> {
    const byStack = Map.groupBy(await items, ({ stack }) => stack);
    return this.fromStacks(async (stack) => {
      const found: (T | undefined)[] = [];
      for (const item of byStack.get(stack.name) ?? []) found.push(await read(item, stack));
      return found.filter((each) => each !== undefined);
    });
  }

  #once<T>(key: unknown, read: () => Promise<T>): Promise<T> {
    const response = this.#responses.get(JSON.stringify(key)) ?? read();
    this.#responses.set(JSON.stringify(key), response);
    return response as Promise<T>;
  }
}

/** Says why a stack is not part of the configuration. */
export function whyTemporary({ preview, fork, expiresAt, status }: Stack): string | undefined {
  if (preview ?? fork) return `it is a ${preview ? 'preview' : 'fork'}`;
  if (expiresAt) return 'it expires';
  return status === 'removing' ? 'it is being removed' : undefined;
}

/** Checks whether a stack has a part that neither its source nor a database has created. */
export const isOwnPart = ({ others = [] }: Stack, kind: StackPart['kind'], name: string): boolean =>
  others.some((part) => part.kind === kind && part.name === name);

/** Checks whether a field of an app, or a part of that field, was changed outside the stack's source. */
export const isOverridden = ({ overrides = [] }: Stack, app: string, field: string): boolean =>
  overrides.some((each) => each.app === app && `${each.field}.`.startsWith(`${withoutUnit(field)}.`));

/**
 * Checks whether a network is the own one of a Compose project, and no user has set anything for it. If all its apps have outlived
 * their services, no source would create it in another mesh.
 */
export function isOfCompose({ name, apps, allowList }: Network, stacks: readonly Stack[]): boolean {
  const users = apps.map((path) => path.split('/'));
  const isOwnApp = ([stack, app = '']: readonly string[]) =>
    stacks.some((each) => each.name === stack && isOwnPart(each, 'app', app));
  return allowList === undefined && !users.every(isOwnApp) && users.every(([stack]) => name.startsWith(`${stack}--`));
}
