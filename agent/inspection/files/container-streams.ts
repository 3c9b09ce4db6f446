import { addAbortSignal, Duplex, pipeline } from 'node:stream';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { ContainerIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import { FileAccess } from '../../../protocol/schemas/inspection/container-files.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineStream } from '../../foundation/mesh/define-call.ts';
import { requireContainer } from '../../workloads/runtime/require-container.ts';
import { encodeExport } from './commit-image.ts';
import { SERVE_FILES_SH } from './programs/generated.ts';

/** Concurrent streams on one host. An export keeps a CPU core busy. */
const STREAMS_MAX = { script: 64, export: 2 };
const ignore = () => {};

const StreamRequest = Type.Object({
  purpose: Type.Union([Type.Literal('script'), Type.Literal('export')]),
  containerId: ContainerIdSchema,
  ...FileAccess.properties,
  tenant: Type.Optional(Tenant),
});
export type StreamRequest = Type.Static<typeof StreamRequest>;
const fileStream = defineStream('files.open', { request: StreamRequest, timeoutMs: 30_000, toWorkers: true });

export interface ContainerStreamsDeps {
  readonly name: string;
  readonly calls: Calls;
  readonly engine: Pick<Engine, 'exec' | 'exportContainer'>;
  readonly findLocalContainer: (containerId: string) => ContainerState | undefined;
}

/** Connects to `serve-files.sh` in a container on any host, or to an export of its file system. The caller checks permissions. */
export class ContainerStreams {
  readonly #deps: ContainerStreamsDeps;
  readonly #limits = {
    script: new SharedLimit('file-transfers', STREAMS_MAX.script),
    export: new SharedLimit('commits', STREAMS_MAX.export, { adminSlots: 1 }),
  };

  constructor(deps: ContainerStreamsDeps) {
    this.#deps = deps;
    deps.calls.serveStream(fileStream, async (request, { signal }) => {
      const local = addAbortSignal(signal, await this.#openLocal(request, signal));
      return (remote) => {
        pipeline(local, remote, ignore);
        remote.on('error', ignore).pipe(local);
      };
    });
  }

  /** The caller must destroy the stream. @throws ShoalError not-found, conflict, rate-limited, host-unreachable */
  async open(hostId: HostId, request: StreamRequest, signal: AbortSignal): Promise<Duplex> {
    const { calls } = this.#deps;
    if (hostId === calls.hostId) return this.#openLocal(request, signal);
    return (await calls.open(hostId, fileStream, request)).on('error', ignore);
  }

  async #openLocal(request: StreamRequest, signal: AbortSignal): Promise<Duplex> {
    const { findLocalContainer, name: host } = this.#deps;
    const { purpose, containerId, user } = request;
    const replica = findLocalContainer(containerId);
    if (replica === undefined)
      throw new ShoalError('not-found', msg('runtime.container-not-on-host', { host, container: containerId }));
    const { engineId, name, phase } = requireContainer(replica, request.container);
    if (engineId === undefined || (purpose === 'script' && phase !== 'running'))
      throw new ShoalError('conflict', msg('files.not-running', { container: name }));
    const { release } = this.#limits[purpose].take(request.tenant);
    try {
      const stream = await (purpose === 'script'
        ? this.#script(engineId, user, signal)
        : this.#export(engineId, signal));
      return stream.on('error', ignore).once('close', release);
    } catch (error) {
      release();
      throw error;
    }
  }

  async #script(engineId: string, user: string | undefined, signal: AbortSignal): Promise<Duplex> {
    const request = { command: ['/bin/sh', '-c', SERVE_FILES_SH], tty: false, cols: 0, rows: 0, ...(user && { user }) };
    const exec = await this.#deps.engine.exec(engineId, request, signal);
    async function* output() {
      for await (const { stream, bytes } of exec.output) if (stream === 'stdout') yield bytes;
    }
    return duplexOf(output(), (bytes) => exec.write(bytes)).once('close', () => void exec.kill());
  }

  async #export(engineId: string, signal: AbortSignal): Promise<Duplex> {
    const exported = await this.#deps.engine.exportContainer(engineId, signal);
    return duplexOf(encodeExport(exported), async () => {}).once('close', () => exported.archive.destroy());
  }
}

/** Unlike `Duplex.from`, this stream closes at once when it is destroyed, even while it waits for output. */
function duplexOf(output: AsyncIterator<Uint8Array>, write: (bytes: Uint8Array) => Promise<void>): Duplex {
  return new Duplex({
    read() {
      output.next().then(
        ({ done, value }) => this.push(done ? null : value),
        (error) => this.destroy(error),
      );
    },
    write: (bytes, _encoding, done) => void write(bytes).then(() => done(), done),
  });
}
