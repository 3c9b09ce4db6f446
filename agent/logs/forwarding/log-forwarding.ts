import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerState } from '../../../protocol/schemas/host.ts';
import type { LogForwardRecord } from '../../../protocol/schemas/log-forward.ts';
import { logForwardLimits } from '../../../protocol/schemas/log-forward.ts';
import type { LogRecord } from '../../../protocol/schemas/logs.ts';
import type { Catalog } from '../../catalog/catalog.ts';
import type { SecretCipher } from '../../catalog/secret-cipher.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Folder } from '../../lib/folder.ts';
import type { Log } from '../../lib/log.ts';
import { pause } from '../../lib/pause.ts';
import type { Store } from '../../mesh/store.ts';
import type { ForwardedLine } from '../core/forwarded-line.ts';
import { forwardPurpose } from '../core/log-forwards.ts';
import type { LogSource } from '../log-source.ts';
import { logForwardRecords } from '../records.ts';
import type { Collector, Collectors } from './collector.ts';
import { Forwarder, type ForwardProgress } from './forwarder.ts';
import { Spool } from './spool.ts';

/** Before a log that could not be read is read again. Milliseconds. */
const RETRY_MS = 5_000;
/** How often it is looked which containers there are. Milliseconds. */
const LOOK_MS = 1_000;
/** How often it is forgotten how far the logs of containers were that are gone. Milliseconds. */
const FORGET_MS = 3_600_000;

export interface LogForwardingParts {
  readonly catalog: Pick<Catalog, 'list' | 'onChange'>;
  readonly source: Pick<LogSource, 'tail'>;
  readonly collectors: Collectors;
  readonly folder: Folder;
  readonly store: Store;
  readonly cipher: Pick<SecretCipher, 'decrypt'>;
  readonly clock: Clock;
  readonly log: Log;
  readonly hostName: string;
  /** Containers of this host. */
  readonly containers: () => readonly ContainerState[];
}

/** A removal waits for what its container wrote last at most so long. Milliseconds. */
const LAST_MS = 3_000;

/** Whose lines they are. */
type Source = Pick<ContainerState, 'id' | 'name' | 'group' | 'app' | 'replica' | 'version'>;

/** A log that is read on. */
interface Tail {
  readonly ending: AbortController;
  readonly ended: Promise<void>;
}

interface Place {
  readonly record: LogForwardRecord;
  readonly forwarder: Forwarder;
}

/** Forwards the logs of this host's containers. A container's log is read once, whatever number of places it goes to. */
export class LogForwarding {
  readonly #parts: LogForwardingParts;
  readonly #places = new Map<string, Place>();
  readonly #tails = new Map<string, Tail>();
  readonly #stopped = new AbortController();
  #changing: Promise<void> = Promise.resolve();
  #stopWatching: readonly (() => void)[] = [];

  constructor(parts: LogForwardingParts) {
    this.#parts = parts;
  }

  start(): void {
    const { catalog, clock } = this.#parts;
    this.#stopWatching = [
      catalog.onChange((keys) => {
        if (keys.some((key) => logForwardRecords.owns(key))) this.#settingsChanged();
      }),
      clock.every(LOOK_MS, () => this.#look()),
      clock.every(FORGET_MS, () => this.#forget()),
    ];
    this.#settingsChanged();
  }

  async stop(): Promise<void> {
    for (const stop of this.#stopWatching) stop();
    this.#stopped.abort();
    await this.#changing;
    await Promise.all([...this.#places.values()].map(({ forwarder }) => forwarder.stop()));
  }

  /** How far each place is, by its name. */
  get progress(): ReadonlyMap<string, ForwardProgress> {
    return new Map([...this.#places].map(([name, { forwarder }]) => [name, forwarder.progress]));
  }

  #settingsChanged(): void {
    this.#changing = this.#changing
      .then(() => this.#setPlaces())
      .catch((error: unknown) => this.#parts.log.warn({ error }, 'forwarding of logs could not be set'));
  }

  async #setPlaces(): Promise<void> {
    if (this.#stopped.signal.aborted) return;
    const wanted = new Map(
      this.#parts.catalog.list(logForwardRecords.prefix()).map(({ value }) => [value.name, value]),
    );
    let isChanged = false;
    for (const [name, { record, forwarder }] of this.#places) {
      if (wanted.get(name)?.updatedAt === record.updatedAt) continue;
      this.#places.delete(name);
      isChanged = true;
      await forwarder.stop();
      if (!wanted.has(name)) await Spool.remove({ ...this.#parts, name });
    }
    for (const record of wanted.values()) {
      if (this.#places.has(record.name)) continue;
      isChanged = true;
      this.#places.set(record.name, { record, forwarder: this.#forwarder(record) });
    }
    // Each log is read from where the furthest back of its places is.
    if (isChanged) for (const id of [...this.#tails.keys()]) this.#endTail(id);
    this.#look();
  }

  #forwarder(record: LogForwardRecord): Forwarder {
    const maxBytes = logForwardLimits.spoolBytes;
    return new Forwarder({ ...this.#parts, name: record.name, maxBytes, open: () => this.#open(record) });
  }

  #open({ name, url, verify, caPem, headerName, sealedHeader }: LogForwardRecord): Collector {
    const { collectors, cipher } = this.#parts;
    const header =
      headerName === undefined || sealedHeader === undefined
        ? {}
        : { header: { name: headerName, value: cipher.decrypt(sealedHeader, forwardPurpose(name)) } };
    return collectors.open({ url, verify, ...(caPem === undefined ? {} : { caPem }), ...header });
  }

  #look(): void {
    const containers = this.#parts.containers();
    const present = new Set<string>(containers.map(({ id }) => id));
    for (const id of [...this.#tails.keys()]) if (!present.has(id)) this.#tails.delete(id);
    for (const container of containers) {
      if (this.#tails.has(container.id) || this.#placesOf(container).length === 0) continue;
      const ending = new AbortController();
      const ended = this.#tail(container, AbortSignal.any([ending.signal, this.#stopped.signal]));
      this.#tails.set(container.id, { ending, ended });
    }
  }

  /** Takes what a container wrote last, before it is removed: one that exits at once is gone between two looks. */
  async finish(container: Source, engineId: string): Promise<void> {
    if (this.#placesOf(container).length === 0) return;
    const { clock, log } = this.#parts;
    const tail = this.#tails.get(container.id);
    const late = new AbortController();
    const cancel = clock.after(LAST_MS, () => late.abort());
    // It stays among the tails until it is gone, so that none is begun anew.
    this.#tails.set(container.id, { ending: late, ended: Promise.resolve() });
    tail?.ending.abort();
    try {
      await tail?.ended;
      await this.#pass(container, false, late.signal, engineId);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ container: container.id, code: error.code }, 'the last lines of a container were not forwarded');
    } finally {
      cancel();
    }
  }

  #forget(): void {
    const present = new Set<string>(this.#parts.containers().map(({ id }) => id));
    // A spool that can't be opened is told of by its forwarder.
    for (const { forwarder } of this.#places.values()) forwarder.retain(present).catch(() => {});
  }

  #endTail(id: string): void {
    this.#tails.get(id)?.ending.abort();
    this.#tails.delete(id);
  }

  #placesOf({ group, app }: Pick<Source, 'group' | 'app'>): readonly Place[] {
    return [...this.#places.values()].filter(
      ({ record: { scope } }) =>
        (scope.group === undefined || scope.group === group) && (scope.app === undefined || scope.app === app),
    );
  }

  /** Reads on until the container is gone, or other places are set. */
  async #tail(container: Source, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#parts;
    while (!signal.aborted) {
      try {
        await this.#pass(container, true, signal);
        return;
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
        if (error.code === 'not-found') return;
        log.debug({ container: container.id, code: error.code }, 'a log to forward could not be read');
        await pause(clock, RETRY_MS, signal);
      }
    }
  }

  /** Gives lines on from where each place is. */
  async #pass(container: Source, follow: boolean, signal: AbortSignal, engineId?: string): Promise<void> {
    const places = this.#placesOf(container);
    const positions = await Promise.all(places.map((place) => positionOf(place, container.id)));
    const after = [...positions].sort()[0] ?? '';
    const request = { containerId: container.id, follow, after };
    for await (const records of this.#parts.source.tail(request, signal, engineId)) {
      const lines = records.flatMap((record) => this.#lineOf(container, record) ?? []);
      await Promise.all(
        places.map(({ forwarder }, index) => {
          const news = lines.filter(({ at }) => at > (positions[index] ?? ''));
          return news.length === 0 ? undefined : forwarder.add(container.id, news);
        }),
      );
    }
  }

  #lineOf(container: Source, { at, stream, text, isCut }: LogRecord): ForwardedLine | undefined {
    if (at === undefined || stream === undefined || text === undefined) return undefined;
    const { id: containerId, name, group, app, replica, version } = container;
    return {
      ...{ at, host: this.#parts.hostName, group, app, replica, version, container: name, containerId, stream, text },
      ...(isCut === true ? { isCut } : {}),
    };
  }
}

/** What was written before a place was set is not sent. */
async function positionOf({ record, forwarder }: Place, containerId: string): Promise<string> {
  return (await forwarder.position(containerId)) ?? record.updatedAt.replace('Z', '000000Z');
}
