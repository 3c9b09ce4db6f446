import { stat, statfs } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { formatBytes } from '../../../protocol/units.ts';
import type { DockerEngine } from '../../docker/dockerode/docker-engine.ts';
import type { SendOptions, VolumeFiles, VolumeUsage } from '../volume-files.ts';
import { type Helper, HelperContainers } from './helper-containers.ts';
import { measureDirectory } from './measure-directory.ts';
import { splice } from './splice.ts';
import { formatTicket, parseTicket } from './ticket.ts';
import { TransferClient } from './transfer-client.ts';
import { type TransferAddress, TransferServer } from './transfer-server.ts';

const PORT_ERRORS = ['not-found', 'disk-full', 'host-unreachable', 'invalid-request', 'not-ready'];

/** Runs the host's rsync and GNU tar in helper containers, and carries their streams. See docs/decisions/0015-volume-helpers.md. */
export class RsyncVolumeFiles implements VolumeFiles {
  readonly #engine: DockerEngine;
  readonly #helpers: HelperContainers;
  readonly #server: TransferServer;

  /** @param directory an absolute path for the helpers' sockets and file lists */
  constructor(engine: DockerEngine, directory: string, listen: TransferAddress) {
    this.#engine = engine;
    this.#helpers = new HelperContainers(engine, directory);
    this.#server = new TransferServer(listen);
    void this.#helpers.removeLeftovers();
  }

  measure(volume: string, signal: AbortSignal): Promise<VolumeUsage> {
    return translating(signal, async () => measureDirectory(await this.#pathOf(volume, signal), signal));
  }

  receive(volume: string, sizeBytes: number, signal: AbortSignal): Promise<string> {
    return translating(signal, async () => {
      const path = await this.#pathOf(volume, signal);
      await requireSpace(path, sizeBytes);
      await using stack = new AsyncDisposableStack();
      const helper = stack.use(await this.#helpers.start(path, ['receive'], signal));
      const onData = (remote: Socket) =>
        helper.accept().then(
          (local) => splice(local, remote),
          () => remote.destroy(),
        );
      const ticket = stack.use(await this.#server.admit(onData));
      const resources = stack.move();
      const end = () => resources.disposeAsync();
      helper.done.then(end, end);
      return formatTicket(ticket);
    });
  }

  send(volume: string, { addresses, ticket, isFinal, onProgress }: SendOptions, signal: AbortSignal): Promise<void> {
    return translating(signal, async () => {
      const path = await this.#pathOf(volume, signal);
      using client = new TransferClient(parseTicket(ticket), signal);
      await client.start(addresses);
      await using helper = await this.#helpers.start(path, ['send', isFinal ? 'final' : 'live'], signal);
      await Promise.race([client.lost, helper.done, forward(helper, client, onProgress)]);
    });
  }

  async *archive(volume: string, signal: AbortSignal): AsyncIterable<Uint8Array> {
    try {
      await using helper = await this.#helpers.start(await this.#pathOf(volume, signal), ['archive'], signal);
      yield* await helper.accept();
      await helper.done;
    } catch (error) {
      throw translate(error, signal);
    }
  }

  async extract(volume: string, archive: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    await using helper = await translating(signal, async () =>
      this.#helpers.start(await this.#pathOf(volume, signal), ['extract'], signal),
    );
    const socket = await translating(signal, () => helper.accept());
    await Promise.all([translating(signal, () => helper.done), feed(socket, archive)]);
  }

  async #pathOf(volume: string, signal: AbortSignal): Promise<string> {
    const path = await this.#engine.volumePath(volume, signal);
    // Docker would create a missing directory for the helper, and the volume would look empty.
    if (path !== undefined && (await stat(path).then(() => true, falseIfMissing))) return path;
    throw new ShoalError('not-found', msg('volume-files.not-found', { volume }));
  }
}

function falseIfMissing(error: NodeJS.ErrnoException): false {
  if (error.code === 'ENOENT') return false;
  throw error;
}

async function requireSpace(path: string, sizeBytes: number): Promise<void> {
  const { bavail, bsize } = await statfs(path);
  if (sizeBytes <= bavail * bsize) return;
  const sizes = { size: formatBytes(sizeBytes), free: formatBytes(bavail * bsize) };
  throw new ShoalError('disk-full', msg('volume-files.too-large', sizes));
}

/** Forwards each connection of a sending helper to the receiver, until the helper is disposed of. */
async function forward(helper: Helper, client: TransferClient, onProgress: SendOptions['onProgress']): Promise<never> {
  let bytes = 0;
  for (;;) {
    const local = await helper.accept();
    splice(local, await client.open(), (length) => {
      bytes += length;
      onProgress(bytes);
    });
  }
}

/** Throws only the errors of `chunks`. If a write fails, the helper has failed and reports the reason. */
async function feed(socket: Socket, chunks: AsyncIterable<Uint8Array>): Promise<void> {
  for await (const chunk of chunks) {
    const error = await new Promise((resolve) => socket.write(chunk, resolve));
    if (error) return;
  }
  socket.end();
}

const translating = <T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> =>
  work().catch((error: unknown) => Promise.reject(translate(error, signal)));

function translate(cause: unknown, signal: AbortSignal): ShoalError {
  if (signal.aborted) return new ShoalError('cancelled', msg('volume-files.cancelled'));
  if (cause instanceof ShoalError && PORT_ERRORS.includes(cause.code)) return cause;
  return new ShoalError('not-ready', msg('volume-files.failed', { reason: messageOfError(cause) }), { cause });
}
