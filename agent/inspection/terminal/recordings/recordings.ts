import { Compile } from 'typebox/compile';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import { Recording } from '../../../../protocol/schemas/inspection/recording.ts';
import type { EventRecorder } from '../../../foundation/events/event-recorder.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { fairEvictions } from '../../../foundation/lib/core/fair-evictions.ts';
import { tryJson } from '../../../foundation/lib/core/try-json.ts';
import type { Folder } from '../../../foundation/lib/folder.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { encodeJson } from '../../../foundation/mesh/codec/json.ts';
import { Recorder } from './recorder.ts';

const META_BYTES_MAX = 64 * 1024;
const READ_BYTES = 64 * 1024;
const metaOf = (id: string): string => `${id}.json`;
const castOf = (id: string): string => `${id}.cast`;
const recording = Compile(Recording);

export interface RecordingsDeps {
  readonly folder: Folder;
  readonly teamOf: (stack: string) => string | undefined;
  readonly clock: Clock;
  readonly log: Log;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly hostId: HostId;
  readonly hostName: string;
}

/** Describes a shell that is about to be opened and recorded. */
export interface RecordedShell {
  readonly id: string;
  readonly container: ContainerState;
  readonly command: readonly string[];
  readonly user?: string;
  readonly tty: boolean;
  readonly cols: number;
  readonly rows: number;
  readonly openedBy: string;
}

/** A recording in progress. */
export interface OpenRecording extends Pick<Recorder, 'output' | 'resize' | 'end'> {
  /** Deletes the recording, because the shell failed to open. */
  discard(): Promise<void>;
}

/** Stores the recordings of shells on this host. Each has an asciicast file and a JSON file with its metadata. */
export class Recordings {
  readonly #deps: RecordingsDeps;
  readonly #recordings = new Map<string, Recording>();
  #loading: Promise<void> | undefined;

  constructor(deps: RecordingsDeps) {
    this.#deps = deps;
  }

  /** Starts a recording. @throws ShoalError not-stored if its files cannot be written */
  async begin(shell: RecordedShell): Promise<OpenRecording> {
    await this.#load();
    const { id, container, command, tty, cols, rows } = shell;
    const metadata = this.#metadataOf(shell);
    this.#recordings.set(id, metadata);
    const recorder = new Recorder({
      ...this.#deps,
      file: castOf(id),
      tty,
      onGrown: (bytes) => this.#change(id, { sizeBytes: (this.#recordings.get(id)?.sizeBytes ?? 0) + bytes }),
      onCut: (reason) => this.#cut(id, reason),
    });
    try {
      await this.#save(metadata);
      await recorder.begin({ cols, rows, command: command.join(' '), title: `${container.name} by ${shell.openedBy}` });
      await this.#prune();
    } catch (error) {
      await this.#drop(id).catch(() => {});
      throw error;
    }
    return {
      output: (bytes) => recorder.output(bytes),
      resize: (width, height) => recorder.resize(width, height),
      end: (code) => this.#end(id, recorder, code),
      discard: () => this.#drop(id).catch(() => {}),
    };
  }

  /** Lists the recordings, oldest first. */
  async list(): Promise<readonly Recording[]> {
    await this.#load();
    return [...this.#recordings.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
  }

  /** Streams the part of a recording that has been written to disk. @throws ShoalError not-found */
  async read(id: string): Promise<AsyncIterable<Uint8Array>> {
    await this.#get(id);
    return this.#chunks(castOf(id));
  }

  /** Deletes a recording. @throws ShoalError not-found, or conflict if its shell is still open */
  async remove(id: string, actor: string): Promise<void> {
    const { container, state, stack, app, containerId, openedBy } = await this.#get(id);
    if (state === 'running') throw new ShoalError('conflict', msg('terminal.recording-in-progress'));
    await this.#drop(id);
    const { events, hostId } = this.#deps;
    const message = msg('terminal.recording-deleted', { id, user: openedBy, container });
    events.record({ kind: 'recording.deleted', message, stack, app, container: containerId, host: hostId, actor });
  }

  async *#chunks(file: string): AsyncGenerator<Uint8Array> {
    for (let at = 0; ; ) {
      const bytes = await this.#deps.folder.read(file, at, READ_BYTES);
      if (bytes.length === 0) return;
      at += bytes.length;
      yield bytes;
    }
  }

  async #get(id: string): Promise<Recording> {
    await this.#load();
    const known = this.#recordings.get(id);
    if (known !== undefined) return known;
    throw new ShoalError('not-found', msg('terminal.recording-not-on-host', { id, host: this.#deps.hostName }));
  }

  #load(): Promise<void> {
    this.#loading ??= this.#readAll().catch((error: unknown) => {
      this.#loading = undefined;
      throw error;
    });
    return this.#loading;
  }

  /** Loads the metadata of all recordings, and deletes incomplete ones that a crash left behind. */
  async #readAll(): Promise<void> {
    const { folder } = this.#deps;
    const files = new Map((await folder.list()).map(({ name, sizeBytes }) => [name, sizeBytes]));
    for (const name of files.keys()) {
      const id = name.replace(/\.(json|cast)$/, '');
      if (this.#recordings.has(id)) continue;
      const metadata = parse(await folder.read(metaOf(id), 0, META_BYTES_MAX));
      const sizeBytes = files.get(castOf(id));
      if (metadata?.id !== id || sizeBytes === undefined) {
        await folder.remove(name).catch(() => {});
        continue;
      }
      this.#recordings.set(id, {
        ...metadata,
        sizeBytes,
        state: metadata.state === 'running' ? 'broken-off' : metadata.state,
      });
    }
  }

  #metadataOf({ id, container, command, user, tty, openedBy }: RecordedShell): Recording {
    const { hostId, hostName, clock } = this.#deps;
    const { stack, app } = container;
    return {
      id,
      containerId: container.id,
      container: container.name,
      stack,
      app,
      hostId,
      hostName,
      command: [...command],
      ...(user === undefined ? {} : { user }),
      tty,
      openedBy,
      openedAt: new Date(clock.nowMs()).toISOString(),
      state: 'running',
      sizeBytes: 0,
    };
  }

  async #end(id: string, recorder: Recorder, exitCode: number): Promise<void> {
    await recorder.end(exitCode);
    const endedAt = new Date(this.#deps.clock.nowMs()).toISOString();
    const metadata = this.#change(id, { state: 'ended', endedAt, exitCode });
    try {
      if (metadata !== undefined) await this.#save(metadata);
      await this.#prune();
    } catch (error) {
      this.#deps.log.warn({ error }, 'could not finish a recording');
    }
  }

  #cut(id: string, reason: Message): void {
    const metadata = this.#change(id, { isCut: true });
    if (metadata === undefined) return;
    const { stack, app, container, containerId, openedBy: actor } = metadata;
    const message = msg('terminal.recording-stopped', { container, reason });
    const { events, hostId: host } = this.#deps;
    events.record({ kind: 'recording.cut', message, stack, app, container: containerId, host, actor });
  }

  #change(id: string, change: Partial<Recording>): Recording | undefined {
    const known = this.#recordings.get(id);
    if (known === undefined) return undefined;
    const changed = { ...known, ...change };
    this.#recordings.set(id, changed);
    return changed;
  }

  #save(metadata: Recording): Promise<void> {
    return this.#deps.folder.put(metaOf(metadata.id), encodeJson(metadata));
  }

  /** Deletes finished recordings, of the teams that have the most, until the host is within its limits. */
  async #prune(): Promise<void> {
    await this.#pruneTo(limits.recordingsBytes, ({ sizeBytes }) => sizeBytes);
    await this.#pruneTo(limits.recordings, () => 1);
  }

  async #pruneTo(max: number, sizeOf: (recording: Recording) => number): Promise<void> {
    const all = await this.list();
    const excess = all.reduce((sum, each) => sum + sizeOf(each), 0) - max;
    // A running recording stays, but other teams must not pay for it.
    const isRunning = ({ state }: Recording) => state === 'running';
    const ordered = all.toSorted((a, b) => Number(isRunning(a)) - Number(isRunning(b)));
    for (const each of fairEvictions(ordered, excess, ({ stack }) => this.#deps.teamOf(stack), sizeOf))
      if (!isRunning(each)) await this.#drop(each.id);
  }

  async #drop(id: string): Promise<void> {
    const { folder } = this.#deps;
    await folder.remove(castOf(id));
    await folder.remove(metaOf(id));
    this.#recordings.delete(id);
  }
}

function parse(bytes: Uint8Array): Recording | undefined {
  const value = tryJson(new TextDecoder().decode(bytes));
  return recording.Check(value) ? value : undefined;
}
