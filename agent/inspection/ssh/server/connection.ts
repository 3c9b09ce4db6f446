import type { Socket } from 'node:net';
import type { Connection, ServerChannel, Session, TcpipRequestInfo } from 'ssh2';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { Caller } from '../container-gate.ts';
import { ChannelWriter } from './channel-writer.ts';
import { runSftp } from './run-sftp.ts';
import { runShell, type SessionContext, type TerminalSize, terminalSize } from './run-shell.ts';
import type { SshBackend } from './ssh-backend.ts';

/** The same as OpenSSH's `MaxSessions`. */
const SESSIONS_MAX = 10;
const FORWARDS_MAX = 128;

interface Login {
  readonly keyId: string;
  readonly actor: Actor;
  readonly targetName: string;
}

/** Serves the channels of a client that has signed in. ssh2 refuses the requests that have no listener, such as `-R` and `-A`. */
export class SshConnection {
  readonly #socket: Socket;
  readonly #backend: SshBackend;
  readonly #login: Login;
  readonly #writer: ChannelWriter;
  readonly #sessions = new Set<AbortController>();
  readonly #forwards = new Set<AbortController>();
  /** The stacks in which this connection has opened sessions. */
  readonly #stacks = new Set<string>();

  constructor(socket: Socket, backend: SshBackend, login: Login) {
    this.#socket = socket;
    this.#backend = backend;
    this.#login = login;
    this.#writer = new ChannelWriter(socket);
  }

  serve(client: Connection): void {
    const unwatch = this.#backend.gate.watch(this.#login.actor, this.#stacks, () => this.#socket.destroy());
    this.#socket.once('close', () => {
      unwatch();
      for (const closed of [...this.#sessions, ...this.#forwards]) closed.abort();
    });
    client.on('session', (accept, reject) =>
      this.#sessions.size < SESSIONS_MAX ? this.#serveSession(accept()) : reject(),
    );
    client.on('tcpip', (accept, reject, request) =>
      this.#forwards.size < FORWARDS_MAX
        ? void this.#forward(request, accept).catch(() => this.#socket.writable && reject())
        : reject(),
    );
  }

  #caller(): Caller {
    const { keyId, actor, targetName } = this.#login;
    const current = this.#backend.actorOfKey(keyId);
    return { actor: current?.id === actor.id ? current : actor, targetName, source: this.#socket.remoteAddress };
  }

  #serveSession(session: Session): void {
    const closed = new AbortController();
    this.#sessions.add(closed);
    session.once('close', () => closed.abort());
    const context: SessionContext = {
      session,
      backend: this.#backend,
      writer: this.#writer,
      signal: closed.signal,
      enter: (action, details, open) => {
        const caller = this.#caller();
        return this.#backend.gate.enter(caller, action, details, (target) => {
          this.#stacks.add(target.container.stack);
          return open(target, caller);
        });
      },
    };
    /** ssh2 returns no channel for a second request, and never frees a session that had none. */
    const start = <Channel>(channel: Channel | undefined, run: (channel: Channel) => Promise<void>) => {
      if (channel === undefined) return;
      session.once('close', () => this.#sessions.delete(closed));
      run(channel).catch((error: unknown) => {
        this.#backend.log.warn({ error }, 'SSH session failed');
        this.#socket.destroy();
      });
    };
    let size: TerminalSize | undefined;
    session.on('pty', (accept, _reject, info) => {
      size = terminalSize(info);
      accept?.();
    });
    session.on('shell', (accept) => start(accept(), (channel) => runShell(context, channel, size)));
    session.on('subsystem', (accept, reject, { name }) =>
      name === 'sftp' ? start(accept(), (channel) => runSftp(context, channel)) : reject?.(),
    );
    session.on('exec', (accept, _reject, { command }) =>
      start(accept(), (channel) => runShell(context, channel, size, command)),
    );
  }

  async #forward({ destIP, destPort }: TcpipRequestInfo, accept: () => ServerChannel): Promise<void> {
    const stream = await this.#backend.portForwards.connect(this.#caller(), destPort, destIP);
    if (!this.#socket.writable || stream.destroyed) {
      stream.destroy();
      throw new Error('the connection closed while it was being opened');
    }
    const channel = accept();
    const closed = new AbortController();
    this.#forwards.add(closed);
    closed.signal.addEventListener('abort', () => stream.destroy());
    const streamClosed = new Promise((resolve) => stream.once('close', resolve));
    channel.once('close', () => {
      // A stream that has ended in both directions closes by itself, after it has delivered the last input.
      if (!stream.readableEnded) stream.end(() => stream.destroy());
      void streamClosed.then(() => this.#forwards.delete(closed));
    });
    channel.pipe(stream);
    try {
      for await (const chunk of stream.iterator({ destroyOnReturn: false })) await this.#writer.write(channel, chunk);
      if (this.#socket.writable) channel.eof();
      await streamClosed;
    } finally {
      if (this.#socket.writable) channel.unpipe().resume().close();
    }
  }
}
