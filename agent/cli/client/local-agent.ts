import { accessSync, constants, existsSync } from 'node:fs';
import { join } from 'node:path';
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

/** @param installed the directory of the release that install.sh has activated */
export function localAgent(
  env: Readonly<Record<string, string | undefined>>,
  installed = '/opt/shoal/current',
): LocalAgent {
  const settings = hostSettings(env);
  const dataDir = env.SHOAL_DATA_DIR || '/var/lib/shoal';
  const tokenFile = join(dataDir, 'admin.token');
  const url = localApiUrl(settings);
  const own = URL.parse(url);
  // This must not depend on the socket, which is missing exactly when another account could have the port.
  const isOwner = isReadable(tokenFile);
  const isOwn = ({ protocol, hostname, port }: URL): boolean =>
    protocol === 'http:' && port === own?.port && (hostname === own.hostname || LOCALHOST.includes(hostname));
  // The agent of 0.2.0 has only the port. A downgrade switches to it while the CLI watches, so each request checks again.
  const hasOnlyPort = () => !existsSync(join(installed, 'bin/shoal-ports')) && existsSync(join(installed, 'bin/shoal'));
  return {
    url,
    tokenFile,
    isOwn,
    socketPathOf: (to) => (isOwner && isOwn(to) && !hasOnlyPort() ? join(dataDir, 'api.sock') : undefined),
  };
}

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
