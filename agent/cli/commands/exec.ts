import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { staleReason } from '../../../protocol/container-status.ts';
import { exitCodes } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { PendingInput } from '../../../protocol/pending-input.ts';
import type { Problem } from '../../../protocol/schemas/common.ts';
import type { Container } from '../../../protocol/schemas/host.ts';
import type { ShellTicket } from '../../../protocol/schemas/shell.ts';
import { ShellLink } from '../../../protocol/shell-link.ts';
import { type Api, route } from '../client/api.ts';
import { ApiFailure, CliFailure, usage } from '../failure.ts';
import { parseApp } from '../parse/values.ts';
import type { Perform } from '../perform.ts';
import type { Session } from '../session.ts';

interface ExecFlags {
  readonly interactive?: boolean;
  readonly tty?: boolean;
  readonly user?: string;
}

interface TerminalFlags extends Pick<ExecFlags, 'interactive' | 'tty'> {
  /** A key leaves the session; it goes on. */
  readonly canLeave?: boolean;
}

/** Ctrl-\, as in dtach and abduco. */
const LEAVE_KEY = 0x1c;
/** Ctrl-C. */
const INTERRUPT_KEY = 0x03;
/** Without a connection to the session, whatever a try waits for: packets to a host without power vanish. Milliseconds. */
const AWAY_MS = 30_000;
const PAUSE_MS = 500;
/** One message of input. */
const INPUT_BYTES = 16 * 1024;

export function addExec(program: Command, perform: Perform): void {
  perform(
    program
      .command('exec')
      .description('run a command in a container; its exit code is that of the command')
      .argument('<app-or-container>', 'GROUP/APP, GROUP/APP/REPLICA, or a container by id, unique prefix or name')
      .argument('[command...]', 'what to run, with its own flags; else a shell')
      .option('-i, --interactive', 'pass on standard input')
      .option('-t, --tty', 'with a terminal')
      .option('-u, --user <user>', 'as this user, or uid, or uid:gid'),
    exec,
  );
}

async function exec(session: Session, flags: ExecFlags, args: readonly string[]): Promise<void> {
  const [target = '', ...command] = args;
  const { out, in: input } = session.outside;
  const tty = flags.tty === true;
  if (tty && flags.interactive === true && input.isTTY !== true) {
    throw usage('-t needs a terminal, and standard input is none: leave -t out');
  }
  const api = await session.api();
  const path = route`/v1/containers/${await containerOf(api, target)}/shells`;
  const request = {
    tty,
    ...(command.length === 0 ? {} : { command }),
    ...(flags.user === undefined ? {} : { user: flags.user }),
    ...(tty ? { cols: out.columns(), rows: out.rows() } : {}),
  };
  const ticket = (await api.sendOnce(path, request)).body as ShellTicket;
  // A terminal shows it as its first line.
  if (ticket.isRecorded === true && !tty) session.say('this shell is recorded');
  // A terminal passes Ctrl-C on. Without one the command would run on by itself.
  const release = session.outside.onInterrupt(() => {
    void api.send('DELETE', `${path}/${ticket.sessionId}`).catch(() => {});
  });
  session.exitCode = await new Terminal(session, api, path, flags).run(ticket).finally(release);
}

/** The container that is meant; of an app, the running one of the lowest replica. */
const containerOf = async (api: Api, target: string): Promise<string> => (await containersOf(api, target))[0];

/** The containers that are meant; of an app, those that run, the lowest replica first. */
export async function containersOf(api: Api, target: string): Promise<readonly [string, ...string[]]> {
  const parts = target.split('/');
  if (parts.length === 1) return [target];
  const { group, app } = parseApp(parts.slice(0, 2).join('/'));
  const replica = parts.length > 2 ? parts.slice(2).join('/') : undefined;
  const found = (await api.list<Container>('/v1/containers', { group, app }))
    .filter((container) => replica === undefined || String(container.replica) === replica)
    .filter((container) => container.phase === 'running' && staleReason(container) === undefined)
    .sort((a, b) => a.replica - b.replica);
  const [first, ...others] = found.map(({ id }) => id);
  if (first !== undefined) return [first, ...others];
  throw new CliFailure(exitCodes.notFound, `no container of ${target} runs`, {
    next: `shoal ps --app ${group}/${app}`,
  });
}

const interrupted = () =>
  new CliFailure(exitCodes.interrupted, 'left without a connection to the container; what runs there goes on', {
    next: 'shoal shell ls APP-OR-CONTAINER',
  });

/** This terminal (or these pipes) and the session at the other end, across broken connections. */
export class Terminal {
  readonly #session: Session;
  readonly #api: Api;
  readonly #path: string;
  readonly #flags: TerminalFlags;
  readonly #typed = new PendingInput();
  /** Tells the session that it is the same client which comes back. */
  readonly #client = randomUUID();
  #link: ShellLink | undefined;
  /** The session has said how much input arrived: more may be sent. */
  #isReady = false;
  /** Ends the terminal at once; the session goes on. */
  readonly #left = Promise.withResolvers<number>();
  #patience: ReturnType<typeof setTimeout> | undefined;
  #lost = new CliFailure(exitCodes.unreachable, 'the connection to the container broke', { next: 'shoal status' });

  constructor(session: Session, api: Api, path: string, flags: TerminalFlags) {
    this.#session = session;
    this.#api = api;
    this.#path = path;
    this.#flags = flags;
  }

  /** @returns the exit code of the process; 0 when it was left */
  async run(first: ShellTicket): Promise<number> {
    const stopInput = this.#passInput();
    this.#session.signal.addEventListener('abort', () => this.#link?.close());
    try {
      return await Promise.race([this.#stayAttached(first), this.#left.promise]);
    } finally {
      clearTimeout(this.#patience);
      stopInput();
      this.#link?.close();
    }
  }

  /** Comes back as long as the session may live: members restart, and links are away for a while. */
  async #stayAttached(first: ShellTicket): Promise<number> {
    let ticket: ShellTicket | undefined = first;
    let offset = 0;
    for (;;) {
      this.#isReady = false;
      this.#patience ??= setTimeout(() => this.#left.reject(this.#lost), AWAY_MS).unref();
      if (ticket === undefined) await sleep(PAUSE_MS, undefined, { signal: this.#session.signal });
      try {
        const link = this.#connect(ticket ?? (await this.#anotherTicket(first.sessionId)), offset);
        await link.opened();
        this.#resize();
        const end = await link.ended;
        offset = link.offset;
        if (end.type === 'exit') return end.code;
        if (end.type === 'problem') throw new ApiFailure(JSON.parse(end.text) as Problem, this.#path);
      } catch (error) {
        if (!(error instanceof CliFailure) || error.exitCode !== exitCodes.unreachable) throw error;
        this.#lost = error;
      }
      ticket = undefined;
    }
  }

  #connect(ticket: ShellTicket, offset: number): ShellLink {
    const { out, err, in: input } = this.#session.outside;
    const query = `&offset=${offset}&client=${this.#client}`;
    const link = new ShellLink(this.#api.socketUrl(ticket.url + query), offset, {
      output: async (bytes, isError) => {
        const screen = isError ? err : out;
        screen.write(bytes);
        await screen.hasRoom?.();
      },
      inputDrained: () => {
        if (this.#flags.interactive === true && this.#hasRoom) input.resume();
      },
      arrived: (arrived) => {
        this.#typed.arrived(arrived);
        if (this.#isReady) return;
        this.#isReady = true;
        clearTimeout(this.#patience);
        this.#patience = undefined;
        for (const bytes of this.#typed.rest) this.#send(bytes);
        if (this.#typed.isEnded) this.#link?.send({ type: 'inputEnd' });
      },
    });
    this.#link = link;
    return link;
  }

  async #anotherTicket(sessionId: string): Promise<ShellTicket> {
    return (await this.#api.send('POST', `${this.#path}/${sessionId}/tickets`, {})).body as ShellTicket;
  }

  get #hasRoom(): boolean {
    return this.#typed.heldBytes < limits.shellInputBytes / 2 && this.#link?.canSendInput !== false;
  }

  #send(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; at += INPUT_BYTES) {
      this.#link?.send({ type: 'input', bytes: bytes.subarray(at, at + INPUT_BYTES) });
    }
  }

  #resize(): void {
    const { out } = this.#session.outside;
    // A pipe takes any size, and the smallest viewer decides for all.
    if (this.#flags.tty !== true || !out.isTty) return;
    this.#link?.send({ type: 'resize', cols: out.columns(), rows: out.rows() });
  }

  /** Returns what gives the terminal back. */
  #passInput(): () => void {
    const { in: input, onResize } = this.#session.outside;
    const { interactive = false, tty = false, canLeave = false } = this.#flags;
    const stopResizing = onResize?.(() => this.#resize()) ?? (() => {});
    const onEnd = () => {
      // It goes on without whoever may leave.
      if (canLeave) return;
      this.#typed.isEnded = true;
      if (this.#isReady) this.#link?.send({ type: 'inputEnd' });
    };
    if (!interactive) {
      if (!tty) onEnd();
      return stopResizing;
    }
    const onData = (chunk: Buffer | string) => {
      const bytes = Buffer.from(chunk);
      if (canLeave && bytes.includes(LEAVE_KEY)) {
        this.#left.resolve(exitCodes.ok);
        return;
      }
      if (tty && !canLeave && !this.#isReady && bytes.includes(INTERRUPT_KEY)) {
        this.#left.reject(interrupted());
        return;
      }
      this.#typed.add(bytes);
      if (this.#isReady) this.#send(bytes);
      if (!this.#hasRoom) input.pause();
    };
    if (tty) input.setRawMode?.(true);
    input.on('data', onData).on('end', onEnd);
    return () => {
      stopResizing();
      input.removeListener('data', onData).removeListener('end', onEnd);
      if (tty) input.setRawMode?.(false);
      input.pause();
    };
  }
}
