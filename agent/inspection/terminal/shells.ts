import type { Duplex } from 'node:stream';
import { ShoalError } from '../../../protocol/errors.ts';
import { type HostId, ulid } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import type { ShellRequest, ShellSession as ShellSessionView } from '../../../protocol/schemas/inspection/shell.ts';
import type { Holder } from '../../foundation/access/credentials.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controller, Controllers, Result } from '../../foundation/lib/controllers/controller.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import type { Log } from '../../foundation/lib/log.ts';
import { type LimitSlot, SharedLimit } from '../../foundation/lib/shared-limit.ts';
import { requireContainer } from '../../workloads/runtime/require-container.ts';
import type { ExecTracker } from './exec-tracker.ts';
import { findEndReason } from './find-end-reason.ts';
import { ShellSession } from './shell-session.ts';
import { Tickets } from './tickets.ts';

/** A session is closed after this long without viewers. It is long enough for a laptop to sleep through a meeting. */
const DETACHED_TIMEOUT_MS = 2 * 60 * 60_000;
/** How long the last output and exit code of an ended session stay available. */
const ENDED_RETENTION_MS = 60_000;
const SWEEP_MS = 5_000;
/** Each start costs Docker about 0.1 s of CPU. With more in parallel, all of them slow down until they time out. */
const START_CONCURRENCY = 8;

/** Runs bash if the image has it. Small images have only sh. */
const DEFAULT_COMMAND = ['/bin/sh', '-c', 'if command -v bash >/dev/null 2>&1; then exec bash; else exec sh; fi'];

export interface ShellsDeps {
  readonly engine: Pick<Engine, 'exec' | 'inspect'>;
  readonly execTracker: Pick<ExecTracker, 'track' | 'untrack'>;
  readonly controllers: Controllers;
  readonly clock: Clock;
  readonly log: Log;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly hostId: HostId;
  readonly hostName: string;
  readonly find: (containerId: string) => ContainerState | undefined;
  /** Returns whether a user's API token has been revoked. */
  readonly isRevoked: (holder: Holder, stack: string) => boolean;
}

export interface OpenShell extends ShellRequest {
  readonly containerId: string;
  readonly actor: string;
  /** Identifies the token or SSH key that authenticated the actor. */
  readonly revision?: string | undefined;
  readonly tenant?: Tenant;
}

interface Entry {
  readonly slot: LimitSlot;
  readonly session: ShellSession;
  readonly container: ContainerState;
  readonly request: OpenShell;
  readonly command: readonly string[];
  readonly openedAtMs: number;
  /** The other users who have joined. Each gets one `shell.joined` event. */
  readonly joined: Set<string>;
  /** The monotonic time at which the process ended. */
  endedAtMs: number | undefined;
  /** Resolves when the process has ended and its id is no longer stored. */
  done: Promise<void>;
}

/** Runs the shells in this host's containers. Clients can connect through any member. All shells end when this agent stops. */
export class Shells {
  readonly #deps: ShellsDeps;
  readonly #entries = new Map<string, Entry>();
  readonly #tickets: Tickets;
  /** The open connections, and the user of each. */
  readonly #viewers = new Map<Duplex, { readonly holder: Holder; readonly stack: string }>();
  readonly #limit = new SharedLimit('shells', limits.shells);
  readonly #starting = new Limiter(START_CONCURRENCY);
  readonly #sweeper: Controller;
  readonly #stopped = new AbortController();

  constructor(deps: ShellsDeps) {
    this.#deps = deps;
    this.#tickets = new Tickets(deps.clock);
    this.#sweeper = deps.controllers.define({ name: 'shells', debounceMs: SWEEP_MS, reconcile: () => this.#sweep() });
  }

  /** Starts a process in a container. @throws ShoalError not-found, conflict, rate-limited, engine-unavailable */
  async open(request: OpenShell, signal: AbortSignal): Promise<ShellSessionView> {
    const { find, hostName } = this.#deps;
    const replica = find(request.containerId);
    const container = replica && requireContainer(replica, request.container);
    if (container?.engineId === undefined)
      throw new ShoalError(
        'not-found',
        msg('runtime.container-not-on-host', { host: hostName, container: request.containerId }),
      );
    if (container.phase !== 'running') {
      throw new ShoalError(
        'conflict',
        msg('terminal.container-not-running', { container: container.name, phase: container.phase }),
      );
    }
    this.#evictEnded(request);
    const slot = this.#limit.take(request.tenant);
    try {
      return await this.#start({ container, request, slot }, container.engineId, signal);
    } catch (error) {
      slot.release();
      throw error;
    }
  }

  async #start(
    { container, request, slot }: Pick<Entry, 'container' | 'request' | 'slot'>,
    engineId: string,
    signal: AbortSignal,
  ): Promise<ShellSessionView> {
    const { engine, clock, execTracker, hostName } = this.#deps;
    const command = request.command ?? DEFAULT_COMMAND;
    const { user, tty = true, cols = 80, rows = 24 } = request;
    const id = `sh_${ulid(clock.nowMs(), () => clock.random())}` as const;
    const execRequest = {
      command,
      tty,
      cols,
      rows,
      ...(user === undefined ? {} : { user }),
      onCreated: (execId: string) => execTracker.track(execId),
    };
    const exec = await this.#starting.run(async () => {
      // The agent may have stopped while this start was queued. Nothing would end the process then.
      if (this.#stopped.signal.aborted)
        throw new ShoalError('interrupted', msg('terminal.agent-stopping', { host: hostName }));
      return engine.exec(engineId, execRequest, signal);
    }, request.tenant?.teams[0]);
    const session = new ShellSession({
      exec,
      clock,
      findEndReason: (code) => findEndReason(this.#deps, container, code, this.#stopped.signal),
    });
    const openedAtMs = clock.nowMs();
    const entry: Entry = {
      slot,
      session,
      container,
      request,
      command,
      openedAtMs,
      endedAtMs: undefined,
      joined: new Set(),
      done: Promise.resolve(),
    };
    this.#entries.set(id, entry);
    this.#sweeper.wake();
    // Leave out the arguments: they may contain passwords, and all users can read events.
    const opened = { container: container.name, command: command[0]?.slice(0, 200) ?? '' };
    this.#recordEvent('shell.opened', entry, msg('terminal.shell-opened', opened));
    entry.done = session.run().then(async (code) => {
      entry.endedAtMs = clock.monotonicMs();
      this.#recordEvent(
        'shell.closed',
        entry,
        msg('terminal.shell-ended', { container: container.name, exitCode: code }),
      );
      await execTracker.untrack(exec.id);
    });
    // The token may have been revoked while the shell was starting.
    if (this.#deps.isRevoked(holderOf(request), container.stack)) void session.close();
    return this.#view(id, entry);
  }

  /** Issues a single-use ticket to attach to a session. @throws ShoalError not-found */
  ticket(
    sessionId: string,
    holder: Holder,
    tenant?: Tenant,
  ): { readonly ticket: string; readonly expiresAtMs: number } {
    this.#get(sessionId);
    return this.#tickets.issue(sessionId, holder, tenant);
  }

  /**
   * Consumes a ticket.
   *
   * @returns a function that attaches a stream to the session
   * @throws ShoalError forbidden
   */
  redeem(sessionId: string, ticket: string): (stream: Duplex, offset: number, client?: string) => void {
    const holder = this.#tickets.redeem(sessionId, ticket);
    if (this.#deps.isRevoked(holder, this.#get(sessionId).container.stack))
      throw new ShoalError('forbidden', msg('terminal.token-revoked'));
    const entry = this.#get(sessionId);
    const { session, container, request } = entry;
    if (holder.id !== request.actor && !entry.joined.has(holder.id)) {
      entry.joined.add(holder.id);
      const message = msg('terminal.shell-joined', { owner: request.actor, container: container.name });
      this.#recordEvent('shell.joined', entry, message, holder.id);
    }
    return (stream, offset, client) => {
      this.#viewers.set(stream, { holder, stack: container.stack });
      stream.once('close', () => this.#viewers.delete(stream));
      session.attach(stream, offset, client);
    };
  }

  list(containerId: string): readonly ShellSessionView[] {
    return [...this.#entries]
      .filter(([, { request }]) => request.containerId === containerId)
      .map(([id, entry]) => this.#view(id, entry));
  }

  /** Ends a session's process. `containerId` is the container for which the user has the permission. @throws ShoalError not-found */
  async close(sessionId: string, containerId?: string): Promise<ShellSessionView> {
    const entry = this.#get(sessionId, containerId);
    await entry.session.close();
    return this.#view(sessionId, entry);
  }

  /** Closes the shells and connections of all users who may no longer open them. */
  endRevoked(): void {
    const { isRevoked } = this.#deps;
    for (const { session, request, container, endedAtMs } of this.#entries.values()) {
      if (endedAtMs === undefined && isRevoked(holderOf(request), container.stack)) void session.close();
    }
    for (const [stream, { holder, stack }] of this.#viewers) if (isRevoked(holder, stack)) stream.destroy();
  }

  /** Closes all shells. Otherwise their processes would keep running after the agent has stopped. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    const open = [...this.#entries.values()].filter(({ endedAtMs }) => endedAtMs === undefined);
    for (const { session } of open) session.disconnectViewers();
    await Promise.all(open.map(({ session }) => session.close()));
    await Promise.all(open.map(({ done }) => done));
  }

  get count(): number {
    return this.#entries.size;
  }

  #get(sessionId: string, containerId?: string): Entry {
    const entry = this.#entries.get(sessionId);
    if (entry !== undefined && entry.request.containerId === (containerId ?? entry.request.containerId)) return entry;
    throw new ShoalError('not-found', msg('terminal.shell-not-found', { host: this.#deps.hostName }));
  }

  /** Makes room by removing ended sessions without viewers, oldest first. Other teams keep theirs unless the host is full. */
  #evictEnded({ tenant }: OpenShell): void {
    const ended = [...this.#entries]
      .filter(([, { session, endedAtMs }]) => endedAtMs !== undefined && session.viewers === 0)
      .sort(([, a], [, b]) => (a.endedAtMs ?? 0) - (b.endedAtMs ?? 0));
    for (const [id, { request }] of ended) {
      if (this.#limit.hasRoomFor(tenant)) return;
      if (request.tenant?.teams[0] === tenant?.teams[0] || !this.#limit.hasRoomFor()) this.#remove(id);
    }
  }

  #remove(id: string): void {
    this.#entries.get(id)?.slot.release();
    this.#entries.delete(id);
  }

  #sweep(): Result {
    const { clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    this.endRevoked();
    for (const [id, { session, endedAtMs }] of this.#entries) {
      if (endedAtMs !== undefined) {
        if (nowMs - endedAtMs > ENDED_RETENTION_MS && session.viewers === 0) this.#remove(id);
        if (nowMs - endedAtMs > 2 * ENDED_RETENTION_MS) {
          session.disconnectViewers();
          this.#remove(id);
        }
      } else if (session.viewers === 0 && nowMs - session.leftAtMs > DETACHED_TIMEOUT_MS) void session.close();
    }
    if (this.#entries.size > 0) return { requeueAfterMs: SWEEP_MS };
  }

  #view(id: string, { session, container, request, command, openedAtMs }: Entry): ShellSessionView {
    const { hostId, hostName } = this.#deps;
    const { exitCode } = session;
    return {
      id,
      containerId: container.id,
      container: container.name,
      hostId,
      hostName,
      command: [...command],
      ...(request.user === undefined ? {} : { user: request.user }),
      tty: request.tty ?? true,
      openedAt: new Date(openedAtMs).toISOString(),
      openedBy: request.actor,
      viewers: session.viewers,
      state: exitCode === undefined ? 'open' : 'ended',
      ...(exitCode === undefined ? {} : { exitCode }),
    };
  }

  #recordEvent(kind: string, { container, request }: Entry, message: Message, actor = request.actor): void {
    const { stack, app, id } = container;
    const { hostId, events } = this.#deps;
    events.record({ kind, message, stack, app, container: id, host: hostId, actor });
  }
}

const holderOf = ({ actor, revision }: OpenShell): Holder => ({
  id: actor,
  ...(revision === undefined ? {} : { revision }),
});
