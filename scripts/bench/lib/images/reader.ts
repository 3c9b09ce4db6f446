import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { IMAGE_TYPE } from '../../../../test/framework/random-image.ts';

/** Concurrent layer downloads, the same as Docker's default. */
const AT_ONCE = 3;
/** Abort a response after this long without data. On slow links, the first piece of a layer may be among the last to arrive. */
const SILENT_S = 900;
/** A 503 response is retried, as Docker does. */
const RETRY = { times: 5, waitMs: 5_000 };

interface Manifest {
  readonly config: { readonly digest: string };
  readonly layers: readonly { readonly digest: string }[];
}

/** The size and duration of an image download. */
export interface Reading {
  readonly bytes: number;
  readonly ms: number;
  /** Number of requests that returned 503 and were retried. */
  readonly retries: number;
}

interface Reply {
  readonly status: number;
  readonly bytes: number;
  readonly out: string;
  readonly retries: number;
}

/**
 * Downloads an image from a host's registry in place of a Docker engine. It verifies every blob against its digest and stores nothing.
 *
 * @param pid any process of the host
 */
export async function readImage(pid: number, repository: string, tag: string): Promise<Reading> {
  const startMs = performance.now();
  const manifest = await get(pid, `${repository}/manifests/${tag}`);
  const { config, layers }: Manifest = JSON.parse(manifest.out);
  const left = [config.digest, ...layers.map(({ digest }) => digest)];
  let bytes = 0;
  let { retries } = manifest;
  const reader = async () => {
    for (let next = left.shift(); next !== undefined; next = left.shift()) {
      const blob = await readBlob(pid, repository, next);
      bytes += blob.bytes;
      retries += blob.retries;
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, reader));
  return { bytes, ms: performance.now() - startMs, retries };
}

/** Hashes the blob in a child process, because this process may be timing something else. */
async function readBlob(pid: number, repository: string, digest: string): Promise<Reply> {
  const response = await get(pid, `${repository}/blobs/${digest}`, 'openssl dgst -sha256 -r');
  const read = `sha256:${response.out.split(' ')[0]}`;
  if (read !== digest) throw new Error(`${digest} of ${repository} came as ${read}, ${response.bytes} bytes`);
  return response;
}

async function get(pid: number, path: string, into = 'cat'): Promise<Reply> {
  for (let retries = 0; ; retries++) {
    const response = await getOnce(pid, path, into);
    if (response.status !== 503 || retries === RETRY.times) {
      if (response.problem !== undefined) throw new Error(`${path} cannot be read: ${response.problem}`);
      return { ...response, retries };
    }
    await delay(RETRY.waitMs);
  }
}

/** Runs curl in the host's network namespace, which is cheaper than a Node.js process per host. The body is piped to the command `into`. */
async function getOnce(pid: number, path: string, into: string) {
  // A mirror request, as containerd sends it, needs no login.
  const [upstream, ...rest] = path.split('/');
  const url = `http://127.0.0.1:5000/v2/${rest.join('/')}?ns=${upstream}`;
  const options = ['--silent', '--show-error', '--fail', '--speed-limit', '1', '--speed-time', String(SILENT_S)];
  const report = [
    '--write-out',
    '%{stderr}status %{http_code} bytes %{size_download}\n',
    '--header',
    `accept: ${IMAGE_TYPE}`,
  ];
  const pipeline = ['bash', '-o', 'pipefail', '-c', `curl "$@" | ${into}`, 'curl', ...options, ...report, url];
  const child = spawn('nsenter', ['-t', String(pid), '-n', '--', ...pipeline], { stdio: ['ignore', 'pipe', 'pipe'] });
  const ended = new Promise((resolve, reject) => child.once('error', reject).once('close', resolve));
  const [out, stderr, code] = await Promise.all([text(child.stdout), text(child.stderr), ended]);
  const [, status, bytes] = /status (\d+) bytes (\d+)/.exec(stderr) ?? [];
  return { out, status: Number(status), bytes: Number(bytes), problem: code === 0 ? undefined : stderr };
}
