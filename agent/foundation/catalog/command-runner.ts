import { type ErrorCode, ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command, CommandKind, CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Event } from '../../../protocol/schemas/foundation/event.ts';
import type { CommandContext, CommandResult } from './api.ts';
import type { CommandService } from './command-service.ts';
import type { CommandEvent, CommandTable, HostNames } from './core/command.ts';
import type { Actor, Authorize } from './core/permission.ts';

/** Refusals that are recorded in the timeline: the request conflicts with the current state. Invalid requests are not recorded. */
const recordedRefusals: ReadonlySet<ErrorCode> = new Set([
  'conflict',
  'in-progress',
  'precondition-failed',
  'quota-exceeded',
]);
const EVENT_KIND_LENGTH_MAX = 64;

type Handler<C> = (command: C, context: CommandContext) => Promise<CommandResult>;
type Preparation = (command: Command, context: CommandContext) => Promise<void>;
type Check<C> = (command: C) => void;

export interface CommandRunnerDeps {
  /** The name of this host. */
  readonly name: string;
  readonly commandTable: CommandTable;
  readonly commands: Pick<CommandService, 'run'>;
  readonly authorize: Authorize;
  readonly hostName: HostNames;
  readonly isEvicted: () => boolean;
  readonly isDiskFailing: () => boolean;
  readonly recordEvent: (event: CommandEvent & Pick<Event, 'actor' | 'operation'>) => void;
}

/** Runs users' commands on the member that took the request: checks access, executes the command, and records an event. */
export class CommandRunner {
  readonly #deps: CommandRunnerDeps;
  readonly #handlers = new Map<CommandKind, Handler<Command>>();
  readonly #preparations: Preparation[] = [];
  readonly #checks = new Map<CommandKind, readonly Check<Command>[]>();

  constructor(deps: CommandRunnerDeps) {
    this.#deps = deps;
  }

  /**
   * Replaces the default handling of one kind of command, which is `submit`. Use it for work that a pure `decide` cannot do, such as
   * generating a secret.
   */
  handle<K extends CommandKind>(kind: K, handler: Handler<CommandOf<K>>): void {
    if (this.#handlers.has(kind)) throw new Error(`the command ${kind} already has a handler`);
    this.#handlers.set(kind, handler as Handler<Command>);
  }

  /**
   * Adds a check that runs before a command and before its dry run, and refuses it by throwing a ShoalError. Use it for rules that
   * `decide` cannot apply, because they belong to a later module or need live host records.
   */
  check<K extends CommandKind>(kind: K, check: Check<CommandOf<K>>): void {
    this.#checks.set(kind, [...(this.#checks.get(kind) ?? []), check as Check<Command>]);
  }

  /** Adds work that runs before every authorized command, but not before a dry run. It refuses by throwing a ShoalError. */
  prepare(preparation: Preparation): void {
    this.#preparations.push(preparation);
  }

  /** Runs the checks that were added for a command. @throws ShoalError with the reason for a refusal */
  validate(command: Command): void {
    for (const check of this.#checks.get(command.kind) ?? []) check(command);
  }

  /** Checks that this member takes commands and that the actor may send this one. @throws ShoalError evicted, forbidden */
  authorize(command: Command, actor: Actor): void {
    const { isEvicted, commandTable, authorize } = this.#deps;
    if (isEvicted()) throw new ShoalError('evicted', msg('catalog.evicted'));
    const definition = commandTable.definitionOf(command);
    authorize(actor, definition.action, definition.resource(command));
  }

  /** @throws ShoalError with the reason for a refusal */
  async run(command: Command, context: CommandContext): Promise<CommandResult> {
    const { commandTable, hostName, recordEvent } = this.#deps;
    this.authorize(command, context.actor);
    // Built first, because a host's name is no longer known once the command has removed it.
    const event = { ...commandTable.eventOf(command, hostName), actor: context.actor.id };
    try {
      this.validate(command);
      for (const preparation of this.#preparations) await preparation(command, context);
      const handler = this.#handlers.get(command.kind);
      const result = await (handler === undefined ? this.submit(command, context) : handler(command, context));
      const { replayed, operationId } = result;
      if (!replayed) recordEvent({ ...event, ...(operationId === undefined ? {} : { operation: operationId }) });
      return result;
    } catch (error) {
      if (error instanceof ShoalError && recordedRefusals.has(error.code)) {
        // The event's own kind and message say that the change was made.
        const kind = `${command.kind}-refused`.slice(0, EVENT_KIND_LENGTH_MAX);
        const message = msg('catalog.command-refused', { command: command.kind, reason: error.codedMessage });
        recordEvent({ ...event, kind, message });
      }
      throw error;
    }
  }

  /** Sends a command to its steward, without checking access or recording an event. For use in handlers. */
  async submit(command: Command, context: CommandContext): Promise<CommandResult> {
    const { isDiskFailing, name, commands } = this.#deps;
    if (isDiskFailing()) throw new ShoalError('not-stored', msg('catalog.disk-failing', { host: name }));
    return commands.run(command, context);
  }
}
