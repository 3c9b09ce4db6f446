import { connect, createServer } from 'node:net';

// Runs inside a network namespace and creates sockets there for its parent (namespace.ts), which is outside.

export interface SocketRequest {
  readonly id: number;
  readonly action: 'listen' | 'connect';
  readonly host: string;
  readonly port: number;
  /** The address to connect from. */
  readonly from?: string;
}

process.on('message', ({ id, action, host, port, from }: SocketRequest) => {
  const fail = (error: Error) => process.send?.({ id, error: error.message });
  if (action === 'connect') {
    const socket = connect({ port, host, ...(from && { localAddress: from }) }, () =>
      process.send?.({ id }, socket),
    ).on('error', fail);
  } else {
    const server = createServer().on('error', fail);
    server.listen(port, host, () => process.send?.({ id }, server, () => server.close()));
  }
});
process.send?.({ id: 0 });
