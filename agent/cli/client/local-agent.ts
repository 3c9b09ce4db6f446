import { accessSync, constants, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isUnderLocalhost } from '../../../protocol/foundation/localhost.ts';
import { hostSettings, localApiUrl } from './host-settings.ts';

const LOCALHOST = ['127.0.0.1', 'localhost', '[::1]'];

/** The agent on this machine, which may not exist. */
export interface LocalAgent {
  readonly url: string;
  readonly tokenFile: string;
  /** Checks whether an address is the agent's loopback port. */
  isOwn(url: URL): boolean;
  /** Returns the unix socket to use instead of an address, if it is the agent's loopback port and this user is its owner. */
  socketPathOf(url: URL): string | undefined;
}

export function localAgent(env: Readonly<Record<string, string | undefined>>): LocalAgent {
  const settings = hostSettings(env);
  const dataDir = dataDirOf(env);
  const tokenFile = join(dataDir, 'admin.token');
  const url = localApiUrl(settings);
  const own = URL.parse(url);
  // This must not depend on the socket, which is missing exactly when another account could have the port.
  const isOwner = isReadable(tokenFile);
  const isOwn = ({ protocol, hostname, port }: URL): boolean =>
    protocol === 'http:' &&
    port === own?.port &&
    (hostname === own.hostname || LOCALHOST.includes(hostname) || isUnderLocalhost(hostname));
  return {
    url,
    tokenFile,
    isOwn,
    socketPathOf: (to) => (isOwner && isOwn(to) ? join(dataDir, 'api.sock') : undefined),
  };
}

/** Checks whether this machine is a worker, as far as this user can tell. */
export function isLocalWorker(env: Readonly<Record<string, string | undefined>>): boolean {
  const path = join(dataDirOf(env), 'mesh.json');
  return isReadable(path) && readFileSync(path, 'utf8').includes('"isWorker":true');
}

/** Checks whether this machine is a host of a mesh, as far as this user can tell. */
export const hasLocalMesh = (env: Readonly<Record<string, string | undefined>>): boolean =>
  isReadable(join(dataDirOf(env), 'mesh.json'));

const dataDirOf = (env: Readonly<Record<string, string | undefined>>): string => env.SHOAL_DATA_DIR || '/var/lib/shoal';

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
