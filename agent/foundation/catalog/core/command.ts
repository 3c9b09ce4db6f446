import type { TProperties, TSchema } from 'typebox';
import type { AccessAction } from '../../../../protocol/foundation/actions.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Message } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { AdmitCommand } from '../../../../protocol/schemas/foundation/admission.ts';
import type { Event } from '../../../../protocol/schemas/foundation/event.ts';
import type { Actor, Resource, ResourceType } from './permission.ts';
import {
  type Accepted,
  type CatalogView,
  type DecideContext,
  type Refused,
  refuseOversizedWrites,
  type Verdict,
  type Write,
} from './verdict.ts';

/** A command of the API, or one that only members send. */
export type AnyCommand = Command | AdmitCommand;

/** The timeline entry for a command. It must not contain secrets or the values of environment variables. */
export type CommandEvent = Pick<Event, 'kind' | 'host' | 'stack' | 'app' | 'container'> & {
  readonly message: Message;
};

/** Returns the name of a host, or its id when the name is not known. */
export type HostNames = (hostId: HostId) => string;

/** A route that only sends its command. The command has the path's parameters, the query's flags and the fields of the body. */
export interface CommandRoute {
  /** The OpenAPI `operationId`. */
  readonly id: string;
  readonly at: `${'POST' | 'PUT' | 'PATCH' | 'DELETE'} /v1/${string}`;
  /** The type of the resource that the path names. */
  readonly on: ResourceType;
  /** The section of the API reference. */
  readonly tag: string;
  readonly summary?: string;
  readonly description?: string;
  /** Boolean parameters, made with `flag`. */
  readonly query?: TProperties;
  readonly body?: TSchema;
  readonly example?: object;
  /** The schema of the command's result, or schemas by status: 201 for a new object, and 202 for an operation. Default: 204. */
  readonly returns?: TSchema | Readonly<Record<number, TSchema>>;
}

/** What every command states. */
interface CommandBasics<C> {
  /** The permission that the sender needs on `resource`. Default: the command's kind. */
  readonly action?: AccessAction;
  readonly route?: CommandRoute | undefined;
  resource(command: C): Resource;
  event(command: C, hostName: HostNames): CommandEvent;
}

/** How a command that changes the catalog is routed and decided. */
interface StewardRules<C> {
  /** Returns the key whose steward decides the command. Commands with the same key are decided one at a time. */
  stewardKey(command: C): string;
  /**
   * Returns the keys that `decide` reads and the steward may not have received yet. The member that took the request sends its copies
   * along, so a client can build at once on anything that it has read from that member.
   */
  references(command: C): readonly string[];
  /** Turns the command into catalog writes, or refuses it. Access and `If-Match` are checked by the caller. */
  decide(command: C, view: CatalogView, context: DecideContext): Verdict;
  /** Returns keys, besides the primary key and the operation, that the response mentions and that must be replicated before it is sent. */
  responseKeys?(accepted: Accepted): readonly string[];
  /** Returns a member whose copy of the writes does not count towards replication. */
  excludedMember?(command: C): HostId;
}

/** Everything that Shoal knows about one kind of command, apart from its schema in `protocol/`. */
export interface CommandDefinition<C = AnyCommand> extends CommandBasics<C> {
  readonly kind: AnyCommand['kind'];
  readonly action: AccessAction;
  /** Absent when the command does not change the catalog. Its module must then add a `commandHandler`. */
  readonly steward?: StewardRules<C>;
}

type OfKind<K> = Extract<AnyCommand, { kind: K }>;

/** Declares a command that a steward decides. List the result in the `commands` of its module. */
export function defineCommand<K extends AnyCommand['kind']>(
  kind: K,
  {
    action = kind as AccessAction,
    resource,
    event,
    route,
    ...steward
  }: CommandBasics<OfKind<K>> & StewardRules<OfKind<K>>,
): CommandDefinition {
  return { kind, action, resource, event, route, steward };
}

/** Declares a command that does not change the catalog, and therefore has no steward. */
export function defineDirectCommand<K extends AnyCommand['kind']>(
  kind: K,
  basics: CommandBasics<OfKind<K>>,
): CommandDefinition {
  return { kind, action: kind as AccessAction, ...basics };
}

/** What the check of a result knows besides the catalog. */
export type GuardContext = Pick<DecideContext, 'actor' | 'nowMs' | 'assumesApproval'>;

/** Rules that apply to the commands of all modules. List them in the `commandGuards` of a module. */
export interface CommandGuard {
  /** Returns the keys that the guard reads and the steward may not have received yet. */
  references?(command: AnyCommand, resource: Resource, view: CatalogView): readonly string[];
  /** Runs before the command is decided. */
  refuse?(command: AnyCommand, resource: Resource, view: CatalogView, actor: Actor): Refused | undefined;
  /** Returns writes to add to an accepted command. */
  extraWrites?(command: AnyCommand, view: CatalogView, context: DecideContext): readonly Write[];
  /** Checks what an accepted command would write, and may change that. It does not get the command, so it holds for every kind. */
  checkResult?(accepted: Accepted, view: CatalogView, context: GuardContext): Verdict;
}

/** Looks up the definitions of all modules' commands by kind. */
export class CommandTable {
  readonly #definitions: ReadonlyMap<string, CommandDefinition>;
  readonly #guards: readonly CommandGuard[];

  constructor(definitions: readonly CommandDefinition[], guards: readonly CommandGuard[]) {
    this.#guards = guards;
    this.#definitions = new Map(definitions.map((definition) => [definition.kind, definition]));
  }

  definitionOf({ kind }: AnyCommand): CommandDefinition {
    const definition = this.#definitions.get(kind);
    if (definition === undefined) throw new Error(`no module defines the command ${kind}`);
    return definition;
  }

  /** Returns the steward rules of a command. Check `definitionOf(command).steward` first if the command may be a direct one. */
  rulesOf(command: AnyCommand): StewardRules<AnyCommand> {
    const { steward } = this.definitionOf(command);
    if (steward === undefined) throw new Error(`the command ${command.kind} has no steward`);
    return steward;
  }

  /** Returns the keys of the records that are sent to the steward with a command. */
  referencesOf(command: AnyCommand, view: CatalogView): readonly string[] {
    const resource = this.definitionOf(command).resource(command);
    const guarded = this.#guards.flatMap((guard) => guard.references?.(command, resource, view) ?? []);
    return [...new Set([...this.rulesOf(command).references(command), ...guarded])];
  }

  /** Decides a command, and applies the guards. It also refuses a write that is too large for the catalog. */
  decide(command: AnyCommand, view: CatalogView, context: DecideContext): Verdict {
    const resource = this.definitionOf(command).resource(command);
    const [refused] = this.#guards.flatMap((guard) => guard.refuse?.(command, resource, view, context.actor) ?? []);
    const verdict = refused ?? this.rulesOf(command).decide(command, view, context);
    if (!verdict.ok) return verdict;
    const added = this.#guards.flatMap((guard) => guard.extraWrites?.(command, view, context) ?? []);
    return refuseOversizedWrites(
      this.checkResult({ ...verdict, writes: [...verdict.writes, ...added] }, view, context),
    );
  }

  /** Applies the guards to the writes of a decision. */
  checkResult(accepted: Accepted, view: CatalogView, context: GuardContext): Verdict {
    return this.#guards.reduce<Verdict>(
      (verdict, guard) => (verdict.ok && guard.checkResult?.(verdict, view, context)) || verdict,
      accepted,
    );
  }

  eventOf(command: AnyCommand, hostName: HostNames): CommandEvent {
    return this.definitionOf(command).event(command, hostName);
  }
}
