import { readFileSync } from 'node:fs';

type Env = Readonly<Record<string, string | undefined>>;

/** The agent's systemd EnvironmentFile. install.sh writes it, and only root can read it. */
const SETTINGS_FILE = '/etc/shoal/env';

/** Returns the local agent's settings: its settings file, if readable, overridden by the environment. */
export function hostSettings(env: Env, file = SETTINGS_FILE): Env {
  return { ...readSettings(file), ...env };
}

function readSettings(file: string): Env {
  try {
    const lines = readFileSync(file, 'utf8').matchAll(/^([A-Z_]+)=(["']?)(.+)\2$/gm);
    return Object.fromEntries([...lines].map(([, name, , value]) => [name, value]));
  } catch {
    return {};
  }
}

/** Returns the local agent's API address. An agent that listens on all interfaces is reached through loopback. */
export function localApiUrl({ SHOAL_API_LISTEN: listen = '127.0.0.1:7420' }: Env): string {
  return `http://${listen.replace(/^(0\.0\.0\.0|\[::\]):/, '127.0.0.1:')}`;
}

/** Returns the path of the Docker socket that the local agent uses. */
export const dockerSocketOf = ({ SHOAL_DOCKER_SOCKET, DOCKER_HOST }: Env): string =>
  SHOAL_DOCKER_SOCKET ?? DOCKER_HOST?.replace(/^unix:\/\//, '') ?? '/var/run/docker.sock';
