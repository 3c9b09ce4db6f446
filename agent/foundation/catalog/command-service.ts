import { createHash, randomBytes } from 'node:crypto';
import { isAborted, isOutageOf, isUnanswered, ShoalError } from '../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Clock } from '../lib/clock.ts';
import { canonicalJson } from '../lib/core/canonical-json.ts';
import type { Calls } from '../mesh/calls.ts';
import { defineCall } from '../mesh/define-call.ts';
import type { CommandContext, CommandResult } from './api.ts';
import { type Catalog, catalogViewOf } from './catalog.ts';
import type { AnyCommand, CommandTable } from './core/command.ts';
import { CommandOutcome, CommandRequest, responseKeyOf } from './request.ts';
import { RetrySlots } from './retry-slots.ts';
import type { Steward } from './steward.ts';

/** How long a request is retried. A failed steward is declared dead, and replaced, within this time. */
const STEWARD_BUDGET_MS = 12_000;
const RELAYS_MAX = 2;
const RETRY_PAUSE_MS = 250;

/** The commands that create credentials or grant access. Their effect would remain after the revocation of the sender has arrived. */
const GRANTING: ReadonlySet<string> = new Set<AnyCommand['kind']>([
  'access-token.create',
  'invitation.accept',
  'invitation.create',
  'member.admit',
  'oidc.put',
  'robot.create',
  'second-factor.reset',
  'ssh-key.add',
  'token.create',
  'user.reset-password',
  'user.update',
  'webhook.set',
]);

// The response carries the written records, which are about as large as the request.
const bodies = { request: CommandRequest, response: CommandOutcome, transfers: 2 };
const commandCall = defineCall('command', { ...bodies, timeoutMs: 3_000 });
/** The timeout covers the relay's own call to the steward, plus a margin. */
const relayCall = defineCall('command.relay', { ...bodies, timeoutMs: commandCall.timeoutMs + 500 });

export interface CommandServiceDeps {
  readonly calls: Calls;
  readonly catalog: Pick<Catalog, 'get' | 'list' | 'listReadable' | 'record' | 'commit'>;
  readonly commandTable: CommandTable;
  readonly view: { aliveIds(): readonly HostId[]; stewardOf(key: string): HostId | undefined };
  readonly steward: Pick<Steward, 'execute'>;
  /** Whether the mesh has other members, but none that could store a second copy. */
  readonly isCutOff: () => boolean;
  /** Whether this member may still have credentials that were revoked while it was away for long. */
  readonly isOutdated: () => boolean;
  readonly clock: Clock;
  /** Returns what replaces the path to the stewards. A worker sends its commands to an uplink. */
  readonly sender?: () => CommandService['run'] | undefined;
}

/** Forwards a command from the member that took the request to its steward, with retries. */
export class CommandService {
  readonly #deps: CommandServiceDeps;
  readonly #slots: RetrySlots;

  constructor(deps: CommandServiceDeps) {
    this.#deps = deps;
    this.#slots = new RetrySlots(deps.catalog, deps.clock);
    deps.calls.serve(commandCall, (request, { from }) => {
      if (request.acceptedBy !== from) throw new ShoalError('invalid-request', msg('catalog.sender-mismatch'));
      return deps.steward.execute(request, { isForwarded: true });
    });
    deps.calls.serve(relayCall, (request, { from, signal }) => {
      if (request.acceptedBy !== from) throw new ShoalError('invalid-request', msg('catalog.sender-mismatch'));
      return this.#direct({ ...request, acceptedBy: deps.calls.hostId }, signal);
    });
  }

  /** Runs a command on its steward. @throws ShoalError the steward's refusal, or not-replicated if the outcome is unknown after 12 s */
  async run(command: AnyCommand, context: CommandContext): Promise<CommandResult> {
    const send = this.#deps.sender?.();
    if (send !== undefined) return send(command, context);
    if (GRANTING.has(command.kind) && this.#deps.isOutdated())
      throw new ShoalError('conflict', msg('catalog.outdated-grants-nothing'));
    const outcome = await this.#runWithRetries(this.#requestOf(command, context), context.signal);
    const { operationId, revision, body, isNew = false, replayed } = outcome.result;
    return {
      body,
      isNew,
      replayed,
      ...(this.#deps.isCutOff() ? { isSingleCopy: true } : {}),
      ...(revision === undefined ? {} : { revision }),
      ...(operationId === undefined ? {} : { operationId: operationId as OperationId }),
    };
  }

  #requestOf(command: AnyCommand, context: CommandContext): CommandRequest {
    const { catalog, calls } = this.#deps;
    const { id, role, teams, approvedNeeds, keptVersion } = context.actor;
    const actor = {
      id,
      role,
      ...(teams && { teams: [...teams] }),
      ...(approvedNeeds && { approvedNeeds: [...approvedNeeds] }),
      ...(keptVersion && { keptVersion }),
    };
    const identity = this.#identityOf(command, context);
    // Include a stored response, if any: the steward that gave it may have failed, and its successor may not have it.
    const known = [
      responseKeyOf({ actor, ...identity }),
      ...this.#deps.commandTable.referencesOf(command, catalogViewOf(catalog)),
    ];
    return {
      command,
      actor,
      ...identity,
      acceptedBy: calls.hostId,
      known: known.flatMap((key) => catalog.record(key) ?? []),
      ...(context.tokenSecretHash === undefined ? {} : { tokenSecretHash: context.tokenSecretHash }),
      ...(context.ifMatch === undefined ? {} : { ifMatch: context.ifMatch }),
    };
  }

  /** Returns the fields by which a steward recognizes a retry of this request. */
  #identityOf(
    command: AnyCommand,
    { idempotencyKey, originalRequest }: CommandContext,
  ): Pick<CommandRequest, 'idempotencyKey' | 'requestHash' | 'slot'> {
    if (idempotencyKey === undefined) {
      const generated = randomBytes(16).toString('hex');
      return { idempotencyKey: generated, requestHash: generated, slot: this.#slots.take() };
    }
    const sent = canonicalJson(originalRequest ?? command);
    return { idempotencyKey, requestHash: createHash('sha256').update(sent).digest('hex') };
  }

  async #runWithRetries(request: CommandRequest, signal: AbortSignal): Promise<CommandOutcome> {
    const { clock } = this.#deps;
    const deadlineMs = clock.monotonicMs() + STEWARD_BUDGET_MS;
    let isInDoubt = false;
    for (let isFirst = true; ; isFirst = false) {
      try {
        const { outcome, isRelayed } = await this.#attempt(request, signal);
        if (isFirst && !isRelayed && request.slot !== undefined) this.#slots.free(request.slot);
        return outcome;
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
        // It ends within seconds, once the failing or starting member is ready or has been declared dead.
        const canRetry = isOutageOf('host', error);
        if (!canRetry && !isAborted(error)) throw error;
        // Only `not-ready` proves that an attempt stored nothing. Otherwise, just the response may have been lost.
        isInDoubt ||= error.code !== 'not-ready';
        if (!canRetry || signal.aborted || clock.monotonicMs() > deadlineMs)
          throw isInDoubt ? outcomeUnknown(error) : error;
      }
      await pause(clock, RETRY_PAUSE_MS * (0.5 + clock.random()), signal);
    }
  }

  /** Calls the steward directly. If it is unreachable from this member, tries to relay the call through other members. */
  async #attempt(
    request: CommandRequest,
    signal: AbortSignal,
  ): Promise<{ outcome: CommandOutcome; isRelayed: boolean }> {
    try {
      return { outcome: await this.#direct(request, signal), isRelayed: false };
    } catch (error) {
      const isUnreachable = isUnanswered(error);
      const outcome = isUnreachable ? await this.#relay(request, signal) : undefined;
      if (outcome === undefined) throw error;
      return { outcome, isRelayed: true };
    }
  }

  async #direct(request: CommandRequest, signal: AbortSignal): Promise<CommandOutcome> {
    const { calls, steward } = this.#deps;
    const target = this.#stewardOf(request);
    if (target === calls.hostId) return steward.execute(request, { isForwarded: false });
    return this.#call(target, commandCall, request, signal);
  }

  async #relay(request: CommandRequest, signal: AbortSignal): Promise<CommandOutcome | undefined> {
    const { calls, view, clock } = this.#deps;
    const target = this.#stewardOf(request);
    const others = view.aliveIds().filter((hostId) => hostId !== calls.hostId && hostId !== target);
    const first = Math.floor(clock.random() * others.length);
    for (const other of [...others.slice(first), ...others.slice(0, first)].slice(0, RELAYS_MAX)) {
      try {
        return await this.#call(other, relayCall, request, signal);
      } catch (error) {
        const isFinal = error instanceof ShoalError && !isOutageOf('host', error);
        if (isFinal || signal.aborted) throw error;
      }
    }
    return undefined;
  }

  async #call(
    hostId: HostId,
    call: typeof commandCall,
    request: CommandRequest,
    signal: AbortSignal,
  ): Promise<CommandOutcome> {
    const { calls, catalog } = this.#deps;
    const outcome = await calls.call(hostId, call, request, { signal });
    // The steward has the records on disk. This is the second copy, and it lets the client read its own write here.
    await catalog.commit(outcome.records);
    return outcome;
  }

  #stewardOf(request: CommandRequest): HostId {
    const { calls, view, commandTable } = this.#deps;
    return view.stewardOf(commandTable.rulesOf(request.command).stewardKey(request.command)) ?? calls.hostId;
  }
}

const outcomeUnknown = (cause: ShoalError): ShoalError =>
  new ShoalError('not-replicated', msg('catalog.outcome-unknown', { reason: cause.codedMessage }), { cause });

function pause(clock: Clock, delayMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      cancel();
      signal.removeEventListener('abort', done);
      resolve();
    };
    const cancel = clock.after(delayMs, done);
    signal.addEventListener('abort', done);
  });
}
