import { execFile } from 'node:child_process';
import { readFile, stat } from 'node:fs/promises';
import { request } from 'node:http';
import { connect } from 'node:net';
import { addAbortSignal } from 'node:stream';
import type { PluginState } from '../../../../protocol/schemas/storage/volume-plugin.ts';

/*
 * Docker cannot say whether a plugin works: it lists a socket plugin only after its first use, retries a missing one for 15 seconds,
 * and waits minutes for one that hangs. So the agent finds the plugin as Docker does, and asks it directly.
 * See https://docs.docker.com/engine/extend/plugin_api/#plugin-discovery.
 */

const PROBE_MS = 5_000;
const SOCKETS = '/run/docker/plugins';
const SPECS = ['/etc/docker/plugins', '/usr/lib/docker/plugins'];

/** The part of Docker's description of a managed plugin that locates its socket. */
export interface ManagedPlugin {
  readonly Id?: string | undefined;
  readonly Config?: { readonly Interface?: { readonly Socket?: string } };
}

export const addressOfManaged = ({ Id, Config }: ManagedPlugin): string =>
  `unix://${SOCKETS}/${Id}/${Config?.Interface?.Socket}`;

/** Returns the URL of a plugin that Docker does not manage, from its socket or its spec file. */
export async function findUnmanaged(driver: string, sockets = SOCKETS, specs = SPECS): Promise<string | undefined> {
  const pathsIn = (directory: string, ending: string) => [
    `${directory}/${driver}.${ending}`,
    `${directory}/${driver}/${driver}.${ending}`,
  ];
  for (const path of pathsIn(sockets, 'sock'))
    if ((await stat(path).catch(() => undefined))?.isSocket()) return `unix://${path}`;
  for (const path of specs.flatMap((directory) => [...pathsIn(directory, 'spec'), ...pathsIn(directory, 'json')])) {
    const text = await readFile(path, 'utf8').catch(() => undefined);
    if (text !== undefined) return path.endsWith('.spec') ? text.trim() : /"Addr"\s*:\s*"([^"]+)"/i.exec(text)?.[1];
  }
  return undefined;
}

/** Asks a plugin about a volume that does not exist. Any response will do. A TCP plugin may need a certificate, so it must only accept. */
export function probeAddress(address: string, stopped: AbortSignal, timeoutMs = PROBE_MS): Promise<PluginState> {
  const signal = AbortSignal.any([stopped, AbortSignal.timeout(timeoutMs)]);
  const { promise, resolve } = Promise.withResolvers<PluginState>();
  const onError = () => resolve(signal.aborted ? 'unresponsive' : 'missing');
  if (address.startsWith('unix://')) {
    const socketPath = address.slice('unix://'.length);
    const call = request({ socketPath, method: 'POST', path: '/VolumeDriver.Get', agent: false, signal });
    call.on('response', () => resolve('ready')).on('error', onError);
    call.end(JSON.stringify({ Name: 'shoal-probe' }));
    return promise.finally(() => call.destroy());
  }
  const url = URL.parse(address);
  if (url === null) return Promise.resolve('missing');
  const port = Number(url.port || (url.protocol === 'https:' ? 443 : 80));
  const socket = addAbortSignal(signal, connect({ host: url.hostname.replace(/^\[|\]$/g, ''), port }));
  socket.on('connect', () => resolve('ready')).on('error', onError);
  return promise.finally(() => socket.destroy());
}

/** Returns the paths whose FUSE server has ended. It runs `stat` as a program, because a mount that hangs would block one of the agent's threads. */
export async function findDisconnectedPaths(paths: readonly string[], signal: AbortSignal): Promise<string[]> {
  if (paths.length === 0) return [];
  const env = { PATH: process.env.PATH, LC_ALL: 'C' };
  const options = { env, signal, timeout: PROBE_MS, killSignal: 'SIGKILL' } as const;
  const errors = await new Promise<string>((resolve) =>
    execFile('stat', ['--format=%i', '--', ...paths], options, (_error, _out, err) => resolve(err)),
  );
  return paths.filter((path) => errors.includes(`'${path}': Transport endpoint is not connected`));
}
