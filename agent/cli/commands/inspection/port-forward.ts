import { once } from 'node:events';
import type { AddressInfo, Socket } from 'node:net';
import { createServer } from 'node:net';
import type { Duplex } from 'node:stream';
import { addAbortSignal } from 'node:stream';
import type { Command } from 'commander';
import { buildRequest } from '../../../../protocol/api-client.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import { joinStreams } from '../../../../protocol/inspection/join-streams.ts';
import { websocketDuplex } from '../../../../protocol/inspection/websocket-duplex.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { readProblem } from '../../client/read-problem.ts';
import { APP_OR_CONTAINER, runningContainers } from '../../client/resolve-container.ts';
import type { Transport } from '../../client/transport.ts';
import { BODY_MAX_BYTES } from '../../client/transport.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { systemReason } from '../../local-file.ts';
import { wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';

export const portForwardCommands: CommandModule = { parent: 'container', add: addPortForward };

function addPortForward(parent: Command, handle: Handle): void {
  handle(
    parent
      .command('port-forward')
      .description('Forward local TCP ports to a container until you press Ctrl-C')
      .argument('<app-or-container>', APP_OR_CONTAINER)
      .argument('<ports...>', 'PORT, LOCAL:PORT, or :PORT for a free local port')
      .option('--address <address>', 'Local address to listen on', '127.0.0.1'),
    portForward,
  );
}

function parsePorts(text: string): { readonly localPort: number; readonly port: number } {
  const [local = '', remote = local, ...rest] = text.split(':');
  if (rest.length > 0) throw usageError(`invalid ports "${text}"; use PORT, LOCAL:PORT or :PORT`);
  return {
    port: wholeNumber('port', 1, 65_535)(remote),
    localPort: wholeNumber('local port', 0, 65_535)(local || '0'),
  };
}

async function portForward(
  session: Session,
  { address }: { readonly address: string },
  args: readonly string[],
): Promise<void> {
  const [target = '', ...texts] = args;
  const mappings = texts.map(parsePorts);
  const { signal } = session;
  await findContainer(session, target);
  await untilInterrupt(session, async () => {
    for (const { localPort, port } of mappings) {
      const next = `shoal container port-forward ${target} :${port}`;
      const bound = await listenFor(session, { address, localPort, port, next }, () => findContainer(session, target));
      if (session.options.json === true) session.jsonLine({ address, localPort: bound, port });
      else session.print(`forwarding ${address}:${bound} to port ${port} of ${target}`);
    }
    if (!signal.aborted) await once(signal, 'abort');
  });
}

/** Forwards a local port to the container that `find` returns, until the session ends. Returns that port. */
export async function listenFor(
  session: Session,
  { address, localPort, port, next }: ReturnType<typeof parsePorts> & Record<'address' | 'next', string>,
  find: () => Promise<string>,
): Promise<number> {
  const { signal } = session;
  const server = createServer(
    { allowHalfOpen: true, noDelay: true },
    (socket) => void forward(session, socket, find, port),
  );
  await once(server.listen({ host: address, port: localPort, signal }), 'listening').catch((error: unknown) => {
    throw new CliError(exitCodes.failed, `cannot listen on ${address}:${localPort}: ${systemReason(error)}`, { next });
  });
  return (server.address() as AddressInfo).port;
}

async function findContainer(session: Session, target: string): Promise<string> {
  const api = await session.api();
  if (target.includes('/')) return (await runningContainers(api, target))[0];
  return (await api.call('getContainer', { params: { container: target } })).id;
}

const HANDSHAKE_MS = 30_000;

/** Opens a byte stream over a WebSocket to the member that responded last. @throws ApiError if the member refuses */
async function openTunnel(transport: Transport, path: string): Promise<Duplex> {
  const open = await transport.webSockets();
  const socket = open(path, {
    headers: { authorization: `Bearer ${transport.target.token}` },
    handshakeTimeout: HANDSHAKE_MS,
  });
  return new Promise((resolve, reject) => {
    socket.on('error', reject);
    socket.once('open', () => resolve(websocketDuplex(socket)));
    socket.once('unexpected-response', (request, response) => {
      void readProblem(response, BODY_MAX_BYTES)
        .then((problem) => transport.errorOf(problem, path))
        .then(reject, reject)
        .finally(() => request.destroy());
    });
  });
}

async function forward(session: Session, socket: Socket, find: () => Promise<string>, port: number): Promise<void> {
  const { signal } = session;
  addAbortSignal(
    signal,
    socket.on('error', () => {}),
  );
  try {
    // Looking the container up for each connection follows a rollout, and fails over to another member.
    const container = await find();
    const { path } = buildRequest('forwardPort', { params: { container }, query: { port } });
    joinStreams(socket, addAbortSignal(signal, await openTunnel((await session.api()).transport, path)));
  } catch (error) {
    socket.destroy();
    if (signal.aborted) return;
    session.report(
      error instanceof CliError
        ? error
        : new CliError(exitCodes.unreachable, `cannot forward to port ${port}: ${systemReason(error)}`),
    );
  }
}
