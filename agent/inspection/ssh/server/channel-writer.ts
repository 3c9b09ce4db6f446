import type { Socket } from 'node:net';
import type { ServerChannel } from 'ssh2';

/** ssh2 declares a channel's `outgoing` member without a type. */
interface Outgoing {
  readonly window: number;
  readonly state: string;
}

/**
 * Writes to the channels of one connection, with backpressure.
 *
 * ssh2 buffers as much as the client's window allows, which can be gigabytes. It also repeats old stdout data when a write to
 * stderr has to wait for the window. So this class passes it only what can be sent at once.
 */
export class ChannelWriter {
  readonly #socket: Socket;
  #activity: PromiseWithResolvers<void> | undefined;

  constructor(socket: Socket) {
    this.#socket = socket;
    for (const event of ['data', 'drain', 'close']) {
      socket.on(event, () => {
        this.#activity?.resolve();
        this.#activity = undefined;
      });
    }
  }

  /** Checks whether a channel can still send. */
  isOpen(channel: ServerChannel): boolean {
    return (channel.outgoing as Outgoing).state === 'open' && this.#socket.writable;
  }

  /** Resolves when the bytes are in the socket's buffer, or the channel has closed. */
  async write(channel: ServerChannel, bytes: Uint8Array, stream: 'stdout' | 'stderr' = 'stdout'): Promise<void> {
    const socket = this.#socket;
    const outgoing = channel.outgoing as Outgoing;
    for (let at = 0; at < bytes.length && this.isOpen(channel);) {
      if (outgoing.window === 0 || socket.writableNeedDrain) {
        await this.#nextActivity();
        continue;
      }
      const part = bytes.subarray(at, at + outgoing.window);
      const { bytesWritten } = socket;
      channel[stream].write(part);
      at += part.length;
      // During a key exchange, ssh2 queues packets instead of sending them.
      while (this.isOpen(channel) && socket.bytesWritten === bytesWritten) await this.#nextActivity();
    }
  }

  #nextActivity(): Promise<void> {
    this.#activity ??= Promise.withResolvers();
    return this.#activity.promise;
  }
}
