import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type NetConnectOpts, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import type { RealCluster } from './real-cluster.ts';
import type { RealHost } from './real-host.ts';
import { waitFor } from './wait.ts';

/** A port forward into or out of a host. */
export interface PortForward {
  /** Such as `http://127.0.0.1:40123`. */
  readonly baseUrl: string;
  /** Stops the forward and closes its connections. */
  close(): Promise<void>;
}

/** Forwards a local TCP port to a loopback port of the host, for clients that cannot use a Unix socket. */
export async function forwardIntoHost(host: RealHost, port: number): Promise<PortForward> {
  const { server, close } = relayTo({ path: await host.tunnel(port) });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { baseUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, close };
}

/** Forwards a port of a host to a local loopback port, so that all hosts can reach a server in this process. */
export async function exposeOnHost(
  cluster: RealCluster,
  host: RealHost,
  port: number,
  localPort: number,
): Promise<PortForward> {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-test-'));
  const path = join(folder, 'offer.sock');
  const { server, close } = relayTo({ host: '127.0.0.1', port: localPort });
  server.listen(path);
  await once(server, 'listening');
  const init = (await cluster.script('pid', host.name)).trim();
  const socat = ['socat', `TCP-LISTEN:${port},fork,reuseaddr,backlog=128`, `UNIX-CONNECT:${path}`];
  const listener = spawn('nsenter', ['-t', init, '-n', '--', ...socat], { stdio: 'ignore' });
  await waitFor(`${host.name}:${port} to listen`, async () =>
    (await host.exec('ss', '--tcp', '--listening', '--no-header', '--numeric', `sport = :${port}`)).includes('LISTEN'),
  );
  return {
    baseUrl: `http://${host.ip}:${port}`,
    close: async () => {
      listener.kill();
      await close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** Creates a server that relays each connection to the target. Half-closes and errors are passed on in both directions. */
function relayTo(target: NetConnectOpts): { readonly server: Server; readonly close: () => Promise<void> } {
  const open = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true }, (near) => {
    const far = connect({ ...target, allowHalfOpen: true });
    for (const socket of [near, far]) {
      open.add(socket);
      socket.once('close', () => open.delete(socket));
    }
    const end = (error: Error | null) => {
      if (error === null) return;
      near.destroy();
      far.destroy();
    };
    pipeline(near, far, end);
    pipeline(far, near, end);
  });
  const close = async () => {
    for (const socket of open) socket.destroy();
    server.close();
    await once(server, 'close');
  };
  return { server, close };
}
