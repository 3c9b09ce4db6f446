import { ShoalError } from '../../../protocol/errors.ts';
import { containerKey, extraName } from '../../../protocol/extra-containers.ts';
import { formatMessage, msg } from '../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../protocol/schemas/host.ts';
import type { LogForwardRecord } from '../../../protocol/schemas/log-forward.ts';
import { logForwardLimits } from '../../../protocol/schemas/log-forward.ts';
import type { LogRecord, LogRequest } from '../../../protocol/schemas/logs.ts';
import { ownerOf } from '../../access/core/access.ts';
import { teamRecords } from '../../access/records.ts';
import { type Catalog, catalogViewOf } from '../../catalog/catalog.ts';
import type { SecretCipher } from '../../catalog/secret-cipher.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Folder } from '../../lib/folder.ts';
import type { Log } from '../../lib/log.ts';
import { pause } from '../../lib/pause.ts';
import type { Store } from '../../mesh/store.ts';
import type { AppLines } from '../access/access-writer.ts';
import { accessLineOf, scanPage } from '../core/access-lines.ts';
import { type ForwardedLine, forwardedAccessLine } from '../core/forwarded-line.ts';
import { forwardPurpose } from '../core/log-forwards.ts';
import type { LogSource } from '../log-source.ts';
import { logForwardRecords } from '../records.ts';
import type { Collector, Collectors } from './collector.ts';
import { Forwarder, type ForwardProgress, sumProgress } from './forwarder.ts';
import { Spool } from './spool.ts';

/** The delay before a log is read again after an error. */
const RETRY_MS = 5_000;
/** How often the list of containers is checked for changes. */
const POLL_MS = 1_000;
/** How often the saved positions of removed containers are deleted. */
const PRUNE_MS = 3_600_000;

export interface LogForwardingDeps {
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

/** The container that lines come from. */
type SourceContainer = Pick<ContainerState, 'id' | 'name' | 'group' | 'app' | 'replica' | 'version'> &
  Pick<LogRequest, 'extra'>;

const keyOf = ({ id, extra }: SourceContainer): string => containerKey(id, extra);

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

/** Forwards this host's container logs and access log. Each log is read once, however many destinations it has. */
export class LogForwarding {
  readonly #deps: LogForwardingDeps;
  readonly #destinations = new Map<string, Destination>();
  readonly #tails = new Map<string, Tail>();
  readonly #stopped = new AbortController();
  #changing: Promise<void> = Promise.resolve();
  #stopWatching: readonly (() => void)[] = [];

  constructor(deps: LogForwardingDeps) {
    this.#deps = deps;
  }

  start(): void {
    const { catalog, clock } = this.#deps;
    this.#stopWatching = [
      catalog.onChange((keys) => {
        if (keys.some((key) => logForwardRecords.owns(key))) this.#settingsChanged();
      }),
      clock.every(POLL_MS, () => this.#syncTails()),
      clock.every(PRUNE_MS, () => this.#prunePositions()),
    ];
    this.#settingsChanged();
  }

  async stop(): Promise<void> {
    for (const stop of this.#stopWatching) stop();
    this.#stopped.abort();
    await this.#changing;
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
    const { group, app, parts, droppedLines } = source;
    const lines = scanPage(Buffer.concat(parts), '', {}).lines.map((line) =>
      forwardedAccessLine(accessLineOf(line, host), source),
    );
    if (droppedLines > 0) {
      const text = formatMessage(msg('access-logs.queue-full', { host, count: droppedLines }));
      lines.push({ at: new Date(clock.nowMs()).toISOString(), host, group, app, stream: 'access', text });
    }
    // If a spool cannot be opened, its forwarder reports the error.
    await Promise.all(destinations.map(({ accessForwarder }) => accessForwarder.add('access', lines).catch(() => {})));
  }

  #settingsChanged(): void {
    this.#changing = this.#changing
      .then(() => this.#applySettings())
      .catch((error: unknown) => this.#deps.log.warn({ error }, 'could not apply the log forwarding settings'));
  }

  async #applySettings(): Promise<void> {
    if (this.#stopped.signal.aborted) return;
    const wanted = new Map(this.#deps.catalog.list(logForwardRecords.prefix()).map(({ value }) => [value.name, value]));
    let isChanged = false;
    for (const [name, { record, forwarder, accessForwarder }] of this.#destinations) {
      if (wanted.get(name)?.updatedAt === record.updatedAt) continue;
      this.#destinations.delete(name);
      isChanged = true;
      await Promise.all([forwarder.stop(), accessForwarder.stop()]);
      if (wanted.has(name)) continue;
      for (const spool of [name, accessSpoolOf(name)]) await Spool.remove({ ...this.#deps, name: spool });
    }
    for (const record of wanted.values()) {
      if (this.#destinations.has(record.name)) continue;
      isChanged = true;
      this.#destinations.set(record.name, {
        record,
        forwarder: this.#forwarder(record, record.name),
        accessForwarder: this.#forwarder(record, accessSpoolOf(record.name)),
      });
    }
    // Restart all tails, so that each log is read from the position of the destination that is furthest behind.
    if (isChanged) for (const id of [...this.#tails.keys()]) this.#endTail(id);
    this.#syncTails();
  }

  #forwarder(record: LogForwardRecord, name: string): Forwarder {
    const maxBytes = logForwardLimits.spoolBytes;
    const { catalog } = this.#deps;
    const teamOf = (group: string) => ownerOf(catalogViewOf(catalog), 'group', group);
    const teamCount = () => catalog.keys(teamRecords.prefix()).length;
    return new Forwarder({ ...this.#deps, name, maxBytes, teamOf, teamCount, open: () => this.#open(record) });
  }

  #open({ name, url, verify, caPem, headerName, sealedHeader }: LogForwardRecord): Collector {
    const { collectors, cipher } = this.#deps;
    const header =
      headerName === undefined || sealedHeader === undefined
        ? {}
        : { header: { name: headerName, value: cipher.decrypt(sealedHeader, forwardPurpose(name)) } };
    return collectors.open({ url, verify, ...(caPem === undefined ? {} : { caPem }), ...header });
  }

  #containers(): readonly SourceContainer[] {
    return this.#deps
      .containers()
      .flatMap((replica) => [
        replica,
        ...(replica.extras ?? []).map(({ name }) => ({ ...replica, name: extraName(replica.name, name), extra: name })),
      ]);
  }

  #syncTails(): void {
    const containers = this.#containers();
    const present = new Set<string>(containers.map(keyOf));
    for (const id of [...this.#tails.keys()]) if (!present.has(id)) this.#tails.delete(id);
    for (const container of containers) {
      if (this.#tails.has(keyOf(container)) || this.#destinationsOf(container).length === 0) continue;
      const controller = new AbortController();
      const ended = this.#tail(container, AbortSignal.any([controller.signal, this.#stopped.signal]));
      this.#tails.set(keyOf(container), { controller, ended });
    }
  }

  /** Spools a container's last lines before it is removed. Polling alone would miss a container that exits immediately. */
  async finish(container: SourceContainer, engineId: string): Promise<void> {
    if (this.#destinationsOf(container).length === 0) return;
    const { clock, log } = this.#deps;
    const tail = this.#tails.get(keyOf(container));
    const timeout = new AbortController();
    const cancel = clock.after(FINISH_TIMEOUT_MS, () => timeout.abort());
    // Keep an entry until the container is gone, so that polling does not start a new tail for it.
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

  #prunePositions(): void {
    const present = new Set<string>(this.#containers().map(keyOf));
    // If a spool cannot be opened, its forwarder reports the error.
    for (const { forwarder } of this.#destinations.values()) forwarder.retain(present).catch(() => {});
  }

  #endTail(id: string): void {
    this.#tails.get(id)?.controller.abort();
    this.#tails.delete(id);
  }

  #destinationsOf({ group, app }: Pick<SourceContainer, 'group' | 'app'>): readonly Destination[] {
    return [...this.#destinations.values()].filter(
      ({ record: { scope } }) =>
        (scope.group === undefined || scope.group === group) && (scope.app === undefined || scope.app === app),
    );
  }

  /** Follows a container's log until the container is removed or the destinations change. */
  async #tail(container: SourceContainer, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    while (!signal.aborted) {
      try {
        await this.#spoolLog(container, true, signal);
        return;
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
        if (error.code === 'not-found') return;
        log.debug({ container: container.id, code: error.code }, 'could not read a log for forwarding');
        await pause(clock, RETRY_MS, signal);
      }
    }
  }

  /** Reads a container's log, and gives each destination the lines after its own position. */
  async #spoolLog(container: SourceContainer, follow: boolean, signal: AbortSignal, engineId?: string): Promise<void> {
    const destinations = this.#destinationsOf(container);
    const positions = await Promise.all(destinations.map((destination) => positionOf(destination, keyOf(container))));
    const after = [...positions].sort()[0] ?? '';
    const { id: containerId, extra } = container;
    const request = { containerId, follow, after, ...(extra === undefined ? {} : { extra }) };
    for await (const records of this.#deps.source.tail(request, signal, engineId)) {
      const lines = records.flatMap((record) => this.#lineOf(container, record) ?? []);
      await Promise.all(
        destinations.map(({ forwarder }, index) => {
          const newLines = lines.filter(({ at }) => at > (positions[index] ?? ''));
          return newLines.length === 0 ? undefined : forwarder.add(keyOf(container), newLines);
        }),
      );
    }
  }

  #lineOf(container: SourceContainer, { at, stream, text, isCut }: LogRecord): ForwardedLine | undefined {
    if (at === undefined || stream === undefined || text === undefined) return undefined;
    const { id: containerId, name, group, app, replica, version } = container;
    return {
      ...{ at, host: this.#deps.hostName, group, app, replica, version, container: name, containerId, stream, text },
      ...(isCut === true ? { isCut } : {}),
    };
  }
}

/** Returns the timestamp after which lines are forwarded. Lines written before the log forward was set are not sent. */
async function positionOf({ record, forwarder }: Destination, containerId: string): Promise<string> {
  return (await forwarder.position(containerId)) ?? record.updatedAt.replace('Z', '000000Z');
}
