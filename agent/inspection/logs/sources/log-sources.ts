import { ShoalError } from '../../../../protocol/errors.ts';
import { DEV_LOG, NOTICE_SOURCE, SYSLOG_SOURCE } from '../../../../protocol/inspection/log-sources.ts';
import { formatMessage, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Engine } from '../../../foundation/docker/engine.ts';
import type { EventsServices } from '../../../foundation/events/index.ts';
import type { HostsServices } from '../../../foundation/hosts/index.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { type Controller, type Result, watch } from '../../../foundation/lib/controllers/controller.ts';
import { KeyedQueue } from '../../../foundation/lib/keyed-queue.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { ContainerLogs } from '../../../workloads/runtime/container-logs.ts';
import type { ContainerIdentity } from '../../../workloads/runtime/core/container.ts';
import type { RuntimeServices } from '../../../workloads/runtime/index.ts';
import type { FilePosition } from '../core/file-position.ts';
import { LineJoiner } from '../core/line-joiner.ts';
import { parseSyslogLine } from '../core/syslog-lines.ts';
import type { LoggingContainer, LogSink } from '../history/log-sink.ts';
import type { ContainerRoot, OpenContainerRoot } from './container-root.ts';
import { FileFollower } from './file-follower.ts';
import { relayName, type SyslogRelays } from './syslog-relays.ts';

const POLL_MS = 1_000;
const RELAY_RETRY_MS = 5_000;
/** The removal of a container waits this long for its last messages, and this many polls for the rest of its files. */
const FINISH_TIMEOUT_MS = 3_000;
const FINISH_POLLS = 8;
/** Without a remembered position, a new container repeats or skips the end of a file in a volume. */
const VOLUME_POSITIONS_MAX = 10_000;

export interface LogSourceAdapters {
  readonly openRoot: OpenContainerRoot;
  readonly relays: SyslogRelays;
}

export interface LogSourcesDeps
  extends LogSourceAdapters,
    Pick<HostsServices, 'controllers' | 'hostChanges'>,
    Pick<RuntimeServices, 'localIdentities' | 'findLocalContainer'>,
    Pick<EventsServices, 'events'> {
  readonly hostId: string;
  readonly engine: Pick<Engine, 'inspect' | 'logs'>;
  readonly sink: LogSink;
  readonly clock: Clock;
  readonly log: Log;
}

interface Files {
  readonly follower: FileFollower;
  root?: ContainerRoot | undefined;
  isFinished?: true;
}

/** Adds the log files and the `/dev/log` messages of this host's containers to their logs. */
export class LogSources implements ContainerLogs {
  readonly #deps: LogSourcesDeps;
  readonly #files = new Map<string, Files>();
  /** The containers that the agent has started, and whose files it has not yet tried to open. */
  readonly #started = new Set<string>();
  readonly #volumePositions = new Map<string, FilePosition>();
  /** Serializes the polls of an app, whose containers can share a file. */
  readonly #polls = new KeyedQueue(Number.POSITIVE_INFINITY);
  /** The time of the last message that was read from each relay. */
  readonly #relayed = new Map<string, { at: string; isReportedStopped?: boolean; isRemoved?: boolean }>();
  readonly #fileReader: Controller;
  readonly #relayReader: Controller;

  constructor(deps: LogSourcesDeps) {
    this.#deps = deps;
    const { controllers, hostChanges, hostId, relays } = deps;
    const keysWith = (field: 'logFiles' | 'devLog') =>
      new Set(deps.localIdentities()?.flatMap(({ spec, containerId }) => (spec[field] ? containerId : [])));
    const onHostRecord = (keys: () => ReadonlySet<string>) =>
      watch(hostChanges.record, (record) => (record.hostId === hostId ? keys() : []));
    this.#fileReader = controllers.define({
      name: 'log-files',
      watches: [onHostRecord(() => keysWith('logFiles').symmetricDifference(this.#files))],
      keys: () => keysWith('logFiles').union(this.#files),
      // Leaves half of Node's four file system threads to the rest of the agent.
      concurrency: 2,
      reconcile: (id, signal) => this.#readFiles(id, signal),
    });
    this.#relayReader = controllers.define({
      name: 'dev-log',
      watches: [onHostRecord(() => keysWith('devLog').symmetricDifference(this.#relayed))],
      keys: () => keysWith('devLog').union(this.#relayed),
      // A run lasts as long as its relay.
      concurrency: Infinity,
      reconcile: (id, signal) => this.#followRelay(id, signal),
    });
    // A host keeps many completed jobs, which need no relay.
    const hasCompleted = () => [...this.#relayed].some(([id, { isRemoved }]) => !isRemoved && this.#isCompleted(id));
    controllers.define({
      name: 'dev-log-cleanup',
      watches: [onHostRecord(() => new Set(hasCompleted() ? [''] : []))],
      reconcile: async (_, signal) => {
        for (const id of await relays.list()) {
          const identity = this.#find(id);
          if (identity !== undefined && this.#isCompleted(id)) await this.#removeRelay(identity, signal);
          else if (this.#isGone(id)) await relays.remove(id, signal);
        }
      },
    });
  }

  async prepare({ containerId, appUid, spec }: ContainerIdentity, signal: AbortSignal) {
    const files = spec.logFiles && this.#files.get(containerId);
    // Docker must not mount the writable layer again while the mount of the last run is held open.
    if (files) await this.#polls.run(appUid, () => this.#drain(containerId, files, 1));
    return spec.devLog ? [{ source: await this.#deps.relays.ensure(containerId, signal), target: DEV_LOG }] : [];
  }

  afterStart({ containerId, spec }: ContainerIdentity): void {
    if (spec.logFiles) {
      this.#started.add(containerId);
      this.#fileReader.wake(containerId);
    }
    if (!spec.devLog) return;
    delete this.#relayed.get(containerId)?.isRemoved;
    this.#relayReader.wake(containerId);
  }

  /** Reads the last lines of a container that is about to be removed. A failure is logged and does not block the removal. */
  async finish(identity: ContainerIdentity): Promise<void> {
    const { clock, log } = this.#deps;
    const { containerId, appUid, spec } = identity;
    const files = this.#files.get(containerId);
    if (files !== undefined) {
      files.isFinished = true;
      await this.#polls.run(appUid, () => this.#drain(containerId, files, FINISH_POLLS));
    }
    if (!spec.devLog) return;
    const timeout = new AbortController();
    const cancel = clock.after(FINISH_TIMEOUT_MS, () => timeout.abort());
    try {
      await this.#removeRelay(identity, timeout.signal);
    } catch (error) {
      log.warn({ container: containerId, error }, 'could not read the last messages of /dev/log');
    } finally {
      cancel();
    }
  }

  async stop(): Promise<void> {
    for (const files of this.#files.values()) await closeFiles(files);
  }

  #find(id: string): ContainerIdentity | undefined {
    return this.#deps.localIdentities()?.find(({ containerId }) => containerId === id);
  }

  #isCompleted(id: string): boolean {
    return this.#deps.findLocalContainer(id)?.phase === 'completed';
  }

  #isGone(id: string): boolean {
    return this.#deps.localIdentities() !== undefined && this.#find(id) === undefined;
  }

  async #readFiles(id: string, signal: AbortSignal): Promise<Result> {
    const identity = this.#find(id);
    const known = this.#files.get(id);
    if (identity === undefined) {
      this.#files.delete(id);
      this.#started.delete(id);
      return known && closeFiles(known);
    }
    const files = known ?? { follower: this.#followerOf(identity) };
    this.#files.set(id, files);
    return this.#polls.run(identity.appUid, async (): Promise<Result> => {
      if (files.isFinished) return;
      const isFirstTry = this.#started.delete(id) && files.root === undefined;
      if (files.root !== undefined) {
        if (await files.follower.poll(files.root)) return { requeueAfterMs: POLL_MS };
        await closeFiles(files);
      }
      files.root = await this.#openRoot(identity, signal);
      if (files.root !== undefined) return { requeueAfterMs: 0 };
      if (isFirstTry) this.#notify(identity, msg('log-sources.exited', { name: identity.name }));
      // A start by the agent wakes this key, but `docker start` does not.
      if (!this.#isCompleted(id)) return { requeueAfterMs: 10 * POLL_MS };
    });
  }

  /** Reads what is left in the files of a container that has exited, and closes them. */
  async #drain(container: string, files: Files, maxPolls: number): Promise<void> {
    try {
      await using _closing = { [Symbol.asyncDispose]: () => closeFiles(files) };
      for (let polls = 0; files.root && polls < maxPolls && (await files.follower.poll(files.root)); polls++);
    } catch (error) {
      this.#deps.log.warn({ container, error }, 'could not read the last lines of a log file');
    }
  }

  #followerOf(identity: ContainerIdentity): FileFollower {
    const positions = this.#volumePositions;
    return new FileFollower({
      container: loggingContainer(identity),
      createdAtMs: identity.createdAtMs,
      paths: identity.spec.logFiles ?? [],
      sink: this.#deps.sink,
      volumePositions: {
        get: (key) => positions.get(key),
        set: (key, position) => {
          const [oldest = key] = positions.keys();
          positions.delete(positions.size >= VOLUME_POSITIONS_MAX ? oldest : key);
          return positions.set(key, position);
        },
      },
      notify: (message) => this.#notify(identity, message),
    });
  }

  /** Asks Docker again after the open, because the PID may have passed to another process in between. */
  async #openRoot({ name }: ContainerIdentity, signal: AbortSignal): Promise<ContainerRoot | undefined> {
    const { engine, openRoot } = this.#deps;
    const before = await engine.inspect(name, signal);
    if (before?.pid === undefined) return undefined;
    await using stack = new AsyncDisposableStack();
    const root = stack.use(await openRoot(before.pid));
    const after = await engine.inspect(before.engineId, signal);
    if (after?.pid !== before.pid || after.startedAt !== before.startedAt) return undefined;
    stack.move();
    return root;
  }

  async #followRelay(id: string, signal: AbortSignal): Promise<Result> {
    const { engine, relays } = this.#deps;
    const identity = this.#find(id);
    if (identity === undefined) {
      if (this.#isGone(id)) await relays.remove(id, signal);
      return void this.#relayed.delete(id);
    }
    const state = await this.#readRelay(identity, true, signal);
    const main = await engine.inspect(identity.name, signal);
    const relay = await engine.inspect(relayName(id), signal);
    const isStopped = main?.state === 'running' && relay?.state !== 'running';
    if (isStopped && !state.isReportedStopped) this.#notify(identity, msg('log-sources.relay-stopped'));
    state.isReportedStopped = isStopped;
    if (!this.#isCompleted(id)) return { requeueAfterMs: RELAY_RETRY_MS };
  }

  async #removeRelay(identity: ContainerIdentity, signal: AbortSignal): Promise<void> {
    const state = await this.#readRelay(identity, false, signal);
    await this.#deps.relays.remove(identity.containerId, signal);
    state.isRemoved = true;
  }

  /** Two reads of one relay can overlap. They share their position, so each message is added once. */
  async #readRelay(identity: ContainerIdentity, follow: boolean, signal: AbortSignal) {
    const { engine, sink } = this.#deps;
    const container = loggingContainer(identity);
    const saved = (await sink.position(container, SYSLOG_SOURCE)) ?? '';
    const state = this.#relayed.get(container.id) ?? { at: saved };
    this.#relayed.set(container.id, state);
    const joiner = new LineJoiner();
    const range = { follow, ...(state.at !== '' && { since: state.at }) };
    try {
      for await (const messages of engine.logs(relayName(container.id), range, signal)) {
        const lines = messages.flatMap((message) => joiner.push(message) ?? []).filter(({ at }) => at > state.at);
        state.at = lines.at(-1)?.at ?? state.at;
        const parsed = lines.flatMap(({ text }) => parseSyslogLine(text));
        if (parsed.length > 0) sink.append(container, SYSLOG_SOURCE, parsed, state.at);
      }
    } catch (error) {
      // Docker answers `conflict` while the relay is being removed.
      if (!(error instanceof ShoalError) || !['not-found', 'conflict'].includes(error.code)) throw error;
    }
    return state;
  }

  #notify(identity: ContainerIdentity, message: Message): void {
    const { sink, events, hostId: host } = this.#deps;
    const { containerId: container, stack, app, replica } = identity;
    sink.append(loggingContainer(identity), NOTICE_SOURCE, [{ text: formatMessage(message) }]);
    // All replicas usually have the same problem, and skips and exits repeat.
    if (replica === 0 && message.code !== 'log-sources.skipped' && message.code !== 'log-sources.exited')
      events.record({ kind: 'log-source.skipped', message, host, container, stack, app });
  }
}

const loggingContainer = ({
  containerId: id,
  name,
  stack,
  app,
  appUid,
  replica,
  version,
}: ContainerIdentity): LoggingContainer => ({ id, name, stack, app, appUid, replica, version });

async function closeFiles(files: Files): Promise<void> {
  await using _root = files.root;
  files.root = undefined;
  await files.follower.close(files.isFinished);
}
