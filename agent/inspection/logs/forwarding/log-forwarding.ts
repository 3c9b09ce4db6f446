import { ShoalError } from '../../../../protocol/errors.ts';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { LogForwardRecord } from '../../../../protocol/schemas/inspection/log-forward.ts';
import { logForwardLimits, logForwards } from '../../../../protocol/schemas/inspection/log-forward.ts';
import type { LogRecord } from '../../../../protocol/schemas/inspection/logs.ts';
import { containerKey } from '../../../../protocol/workloads/extra-containers.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { teamRecords } from '../../../foundation/access/records.ts';
import { type Catalog, catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { HostsServices } from '../../../foundation/hosts/index.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { type Controller, type Result, watch } from '../../../foundation/lib/controllers/controller.ts';
import type { Folder } from '../../../foundation/lib/folder.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import type { Store } from '../../../foundation/mesh/store.ts';
import { decryptSecrets } from '../../../foundation/resources/secrets.ts';
import type { AppLines } from '../access/access-writer.ts';
import { accessLineOf, scanPage } from '../core/access-lines.ts';
import { type ForwardedLine, forwardedAccessLine } from '../core/forwarded-line.ts';
import { isInScope } from '../core/log-forwards.ts';
import { loggingContainersOf } from '../history/history-collector.ts';
import type { LoggingContainer } from '../history/log-sink.ts';
import type { LogSource } from '../log-source.ts';
import { logForwardRecords } from '../records.ts';
import type { Collector, Collectors } from './collector.ts';
import { Forwarder, type ForwardProgress, sumProgress } from './forwarder.ts';
import { Spool } from './spool.ts';
import { serveWorkerForwards, uplinkCollector } from './worker-forwards.ts';

/** The delay before a log is read again after an error. */
const RETRY_MS = 5_000;

export interface LogForwardingDeps extends Pick<HostsServices, 'controllers' | 'hostChanges' | 'view'> {
  readonly calls: Calls;
  readonly hostId: string;
  readonly catalog: Catalog;
  readonly source: Pick<LogSource, 'tail'>;
  readonly collectors: Collectors;
  readonly folder: Folder;
  readonly store: Store;
  readonly cipher: Pick<SecretCipher, 'decrypt'>;
  readonly clock: Clock;
  readonly log: Log;
  readonly hostName: string;
  /** Returns the containers of this host. */
  readonly containers: () => readonly ContainerState[];
}

/** The longest time that the removal of a container waits for its last lines to be spooled. */
const FINISH_TIMEOUT_MS = 3_000;

const keyOf = ({ id, extra }: LoggingContainer): string => containerKey(id, extra);

/** A container log that is being followed. */
interface Tail {
  readonly controller: AbortController;
  readonly ended: Promise<void>;
}

interface Destination {
  readonly record: LogForwardRecord;
  readonly forwarder: Forwarder;
  /** Access logs have their own spool and connection, so that a flood of requests cannot push out or delay container logs. */
  readonly accessForwarder: Forwarder;
}

/** The name of a log forward has no underscore, so this is not the name of another one. */
const accessSpoolOf = (name: string): string => `${name}_access`;
const forwardOfSpool = (spool: string): string => spool.replace(/_access$/, '');

/** Forwards this host's container logs and access log. Each log is read once, however many destinations it has. */
export class LogForwarding {
  readonly #deps: LogForwardingDeps;
  readonly #destinations = new Map<string, Destination>();
  readonly #tails = new Map<string, Tail>();
  readonly #tailer: Controller;
  readonly #closeWorkerForwards: () => void;
  #changing: Promise<void> = Promise.resolve();

  constructor(deps: LogForwardingDeps) {
    this.#deps = deps;
    const { catalog, controllers, hostChanges } = deps;
    this.#closeWorkerForwards = serveWorkerForwards(deps, (record) => this.#open(record));
    const nameIn = (key: string) => key.slice(logForwardRecords.prefix().length);
    const settings = controllers.define({
      name: 'log-forwards',
      watches: [watchRecords(catalog, [logForwardRecords], (key) => [nameIn(key)])],
      keys: () => catalog.keys(logForwardRecords.prefix()).map(nameIn),
      requires: ['resumed'],
      concurrency: 1,
      reconcile: (name) => {
        const applied = this.#applySettings(name);
        this.#changing = applied.catch(() => {});
        return applied;
      },
    });
    // An agent that is killed after a log forward was deleted, and before its spools are, sees no change when it starts again.
    controllers.define({
      name: 'log-spools',
      requires: ['synced'],
      async reconcile() {
        for (const name of [...(await Spool.list(deps))].map(forwardOfSpool))
          if (catalog.get(logForwardRecords.key({ name })) === undefined) settings.wake(name);
      },
    });
    const forwarded = () =>
      new Set(this.#containers().flatMap((each) => (this.#destinationsOf(each).length > 0 ? keyOf(each) : [])));
    const changed = () => forwarded().symmetricDifference(this.#tails);
    this.#tailer = controllers.define({
      name: 'log-tails',
      watches: [watch(hostChanges.record, ({ hostId }) => (hostId === deps.hostId ? changed() : []))],
      keys: forwarded,
      // A run lasts as long as its container.
      concurrency: Infinity,
      reconcile: (key, signal) => this.#tail(key, signal),
    });
  }

  async stop(): Promise<void> {
    this.#closeWorkerForwards();
    await Promise.all(
      [...this.#destinations.values()].flatMap(({ forwarder, accessForwarder }) => [
        forwarder.stop(),
        accessForwarder.stop(),
      ]),
    );
  }

  /** The progress of each log forward, by name. */
  get progress(): ReadonlyMap<string, ForwardProgress> {
    return new Map(
      [...this.#destinations].map(([name, { forwarder, accessForwarder }]) => [
        name,
        sumProgress(forwarder.progress, accessForwarder.progress),
      ]),
    );
  }

  /** Spools lines of an app's access log. They are parsed only if a log forward covers the app. */
  async addAccessLines(source: AppLines): Promise<void> {
    await this.#changing;
    const destinations = this.#destinationsOf(source);
    if (destinations.length === 0) return;
    const { hostName: host, clock } = this.#deps;
    const { stack, app, parts, droppedLines } = source;
    const lines = scanPage(Buffer.concat(parts), '', {}).lines.map((line) =>
      forwardedAccessLine(accessLineOf(line, host), source),
    );
    if (droppedLines > 0) {
      const text = formatMessage(msg('access-logs.queue-full', { host, count: droppedLines }));
      lines.push({ at: new Date(clock.nowMs()).toISOString(), host, stack, app, stream: 'access', text });
    }
    // If a spool cannot be opened, its forwarder reports the error.
    await Promise.all(destinations.map(({ accessForwarder }) => accessForwarder.add('access', lines).catch(() => {})));
  }

  async #applySettings(name: string): Promise<void> {
    const record = this.#deps.catalog.get(logForwardRecords.key({ name }))?.value;
    const before = this.#destinations.get(name);
    // A resync deletes the positions of removed containers. If a spool cannot be opened, its forwarder reports the error.
    if (before !== undefined && record?.updatedAt === before.record.updatedAt)
      return before.forwarder.retain(new Set(this.#containers().map(keyOf))).catch(() => {});
    this.#destinations.delete(name);
    await Promise.all([before?.forwarder.stop(), before?.accessForwarder.stop()]);
    if (record !== undefined) {
      const accessForwarder = this.#forwarder(record, accessSpoolOf(name));
      this.#destinations.set(name, { record, forwarder: this.#forwarder(record, name), accessForwarder });
    }
    // Restart all tails, so that each log is read from the position of the destination that is furthest behind.
    for (const { controller } of this.#tails.values()) controller.abort();
    this.#tails.clear();
    this.#tailer.wakeAll();
    if (record === undefined)
      for (const spool of [name, accessSpoolOf(name)]) await Spool.remove({ ...this.#deps, name: spool });
  }

  #forwarder(record: LogForwardRecord, name: string): Forwarder {
    const maxBytes = logForwardLimits.spoolBytes;
    const { catalog } = this.#deps;
    const teamOf = (stack: string) => ownerOf(catalogViewOf(catalog), 'stack', stack);
    const teamCount = () => catalog.keys(teamRecords.prefix()).length;
    return new Forwarder({ ...this.#deps, name, maxBytes, teamOf, teamCount, open: () => this.#open(record) });
  }

  #open(record: LogForwardRecord): Collector {
    const { collectors, cipher, view, hostId } = this.#deps;
    if (!view.abilitiesOf(hostId).hasCatalog) return uplinkCollector(this.#deps, record.name);
    const { url, isVerified: verify = true, caPem, headerName: name } = record;
    const { headerValue: value } = decryptSecrets(cipher, logForwards, record);
    return collectors.open({ url, verify, ...(caPem && { caPem }), ...(name && value && { header: { name, value } }) });
  }

  #containers(): readonly LoggingContainer[] {
    return loggingContainersOf(this.#deps.containers());
  }

  /** Spools a container's last lines before it is removed. A tail alone would miss a container that exits immediately. */
  async finish(container: LoggingContainer, engineId: string): Promise<void> {
    if (this.#destinationsOf(container).length === 0) return;
    const { clock, log } = this.#deps;
    const tail = this.#tails.get(keyOf(container));
    const timeout = new AbortController();
    const cancel = clock.after(FINISH_TIMEOUT_MS, () => timeout.abort());
    // Keep an entry until the container is gone, so that no new tail starts for it.
    this.#tails.set(keyOf(container), { controller: timeout, ended: Promise.resolve() });
    tail?.controller.abort();
    try {
      await tail?.ended;
      await this.#spoolLog(container, false, timeout.signal, engineId);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ container: container.id, code: error.code }, 'could not forward the last lines of a container');
    } finally {
      cancel();
    }
  }

  #destinationsOf(app: Pick<LoggingContainer, 'stack' | 'app'>): readonly Destination[] {
    return [...this.#destinations.values()].filter(({ record }) => isInScope(record, app));
  }

  /** Follows a container's log until the container is removed or the destinations change. */
  async #tail(key: string, signal: AbortSignal): Promise<Result> {
    const container = this.#containers().find((each) => keyOf(each) === key);
    if (container === undefined) return void this.#tails.delete(key);
    if (this.#tails.has(key) || this.#destinationsOf(container).length === 0) return;
    const controller = new AbortController();
    const spooled = this.#spoolLog(container, true, AbortSignal.any([signal, controller.signal]));
    this.#tails.set(key, { controller, ended: spooled.catch(() => {}) });
    try {
      await spooled;
    } catch (error) {
      if (controller.signal.aborted || (error instanceof ShoalError && error.code === 'not-found')) return;
      this.#tails.delete(key);
      if (!(error instanceof ShoalError)) throw error;
      this.#deps.log.debug({ container: container.id, code: error.code }, 'could not read a log for forwarding');
      return { requeueAfterMs: RETRY_MS };
    }
  }

  /** Reads a container's log, and gives each destination the lines after its own position. */
  async #spoolLog(container: LoggingContainer, follow: boolean, signal: AbortSignal, engineId?: string): Promise<void> {
    const destinations = this.#destinationsOf(container);
    const positions = await Promise.all(destinations.map((destination) => positionOf(destination, keyOf(container))));
    const after = [...positions].sort()[0] ?? '';
    const { id: containerId, extra } = container;
    const request = { containerId, follow, after, ...(extra === undefined ? {} : { extra }) };
    const removed = engineId === undefined ? undefined : { ...container, engineId };
    for await (const records of this.#deps.source.tail(request, signal, removed)) {
      const lines = records.flatMap((record) => this.#lineOf(container, record) ?? []);
      await Promise.all(
        destinations.map(({ forwarder }, index) => {
          const newLines = lines.filter(({ at }) => at > (positions[index] ?? ''));
          return newLines.length === 0 ? undefined : forwarder.add(keyOf(container), newLines);
        }),
      );
    }
  }

  #lineOf(container: LoggingContainer, { at, stream, text, isCut, source }: LogRecord): ForwardedLine | undefined {
    if (at === undefined || stream === undefined || text === undefined) return undefined;
    const { id: containerId, name, stack, app, replica, version } = container;
    return {
      at,
      host: this.#deps.hostName,
      stack,
      app,
      replica,
      version,
      container: name,
      containerId,
      stream,
      ...(source && { source }),
      text,
      ...(isCut === true ? { isCut } : {}),
    };
  }
}

/** Returns the timestamp after which lines are forwarded. Lines written before the log forward was set are not sent. */
async function positionOf({ record, forwarder }: Destination, containerId: string): Promise<string> {
  return (await forwarder.position(containerId)) ?? record.updatedAt.replace('Z', '000000Z');
}
