const TIMEOUT_MS = 5_000;
const RESPONSE_BYTES_MAX = 1024 ** 2;

/** The local Docker engine's settings, from `GET /info` of the Docker Engine API. */
export interface LocalEngine {
  readonly version: string;
  /** Whether containerd stores the images (the default since Docker 29), rather than a graph driver. */
  readonly hasContainerdStore: boolean;
  /** The active Docker Hub mirrors, without trailing slashes. */
  readonly mirrors: readonly string[];
  /** With this option of Docker 29, its rules are in a table of its own, where `DOCKER-USER` has no effect. */
  readonly hasNftablesBackend: boolean;
}

/** Queries the engine at a Unix socket. Throws if it does not respond or the response is invalid. */
export async function readEngineInfo(socketPath: string): Promise<LocalEngine> {
  const info: unknown = JSON.parse(await fetchInfo(socketPath));
  if (typeof info !== 'object' || info === null) throw new Error('the response is not a JSON object');
  const { ServerVersion, DriverStatus, RegistryConfig, FirewallBackend } = info as Record<string, unknown>;
  const mirrors = (RegistryConfig as { Mirrors?: unknown } | undefined)?.Mirrors;
  return {
    version: typeof ServerVersion === 'string' ? ServerVersion : '',
    hasContainerdStore: JSON.stringify(DriverStatus ?? []).includes('io.containerd.snapshotter'),
    mirrors: Array.isArray(mirrors) ? mirrors.map((mirror) => String(mirror).replace(/\/$/, '')) : [],
    hasNftablesBackend: JSON.stringify(FirewallBackend ?? {}).includes('"Driver":"nftables'),
  };
}

function fetchInfo(socketPath: string): Promise<string> {
  // Importing node:http would load its WebSocket client and TLS on every run of the CLI.
  const { get } = process.getBuiltinModule('node:http');
  return new Promise((resolve, reject) => {
    const request = get({ socketPath, path: '/info', timeout: TIMEOUT_MS, headers: { host: 'engine' } }, (response) => {
      const chunks: Buffer[] = [];
      let size = 0;
      response.on('data', (chunk: Buffer) => {
        size += chunk.length;
        if (size > RESPONSE_BYTES_MAX) request.destroy(new Error('the response is too large'));
        else chunks.push(chunk);
      });
      response.on('end', () => resolve(Buffer.concat(chunks).toString()));
      response.on('error', reject);
    });
    request.on('timeout', () => request.destroy(new Error(`no response within ${TIMEOUT_MS} ms`)));
    request.on('error', reject);
  });
}
