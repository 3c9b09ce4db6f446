import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Agent, fetch } from 'undici';
import { expect } from 'vitest';
import { bundleAgent, ROOT } from '../../../scripts/package.d/bundle.ts';
import { RealCluster } from '../real-cluster.ts';
import { waitFor } from '../wait.ts';

const MEMORY_MIB_MAX = 400;
/** V8 returns the garbage of an attack some seconds after it. The next attack waits for that, so a leak fails too. */
const IDLE_MEMORY_MIB_MAX = 220;
const PROBE_EVERY_MS = 50;
/** Only an agent that hangs takes this long, even on a busy machine. */
const PROBE_TIMEOUT_MS = 10_000;

export type LoneAgent = Awaited<ReturnType<typeof startLoneAgent>>;

/** Bundles the agent, and runs it as its service does. It needs the Docker engine of a real host, because restic stores the uploads. */
export async function startLoneAgent() {
  const cluster = await RealCluster.up({ purpose: 'bomb', hosts: 1, agents: false });
  const ip = `127.43.${process.pid % 250}.1`;
  const api = `http://${ip}:17420`;
  // Below the checkout, the bundle finds the packages that it does not contain.
  await mkdir(join(ROOT, '.cache'), { recursive: true });
  const root = await mkdtemp(join(ROOT, '.cache/lone-agent-'));
  await cp(join(ROOT, 'bin'), join(root, 'bin'), { recursive: true });
  await mkdir(join(root, 'node/bin'), { recursive: true });
  await symlink(process.execPath, join(root, 'node/bin/node'));
  await bundleAgent(join(root, 'dist'));
  const env = {
    PATH: process.env.PATH,
    HOME: root,
    SHOAL_DATA_DIR: join(root, 'data'),
    SHOAL_API_LISTEN: `${ip}:17420`,
    SHOAL_MESH_LISTEN: `${ip}:17421`,
    SHOAL_PIECES_LISTEN: `${ip}:0`,
    SHOAL_REGISTRY_LISTEN: `${ip}:15000`,
    SHOAL_MIRROR_LISTEN: `${ip}:15001`,
    SHOAL_SSH_LISTEN: `${ip}:12222`,
    SHOAL_HTTPS_LISTEN: `${ip}:17443`,
    SHOAL_REGISTRY_TLS_LISTEN: `${ip}:15443`,
    // An upload can name any image, and no test may reach its registry.
    HTTPS_PROXY: 'http://127.0.0.1:1',
    SHOAL_NETWORK: 'off',
    SHOAL_DOCKER_SOCKET: cluster.host(1).dockerSocket,
    SHOAL_SECRETS_DIR: join(root, 'secrets'),
  };
  const shoal = (...args: string[]) =>
    spawn(join(root, 'bin/shoal'), args, { stdio: ['ignore', 'ignore', 'inherit'], env });
  await once(shoal('agent', 'init', '--name', 'a'), 'exit');
  const child = shoal('agent', 'run');
  const probe = () =>
    fetch(`${api}/livez`, { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) }).then((reply) => reply.text());
  await waitFor('the agent', probe, 90_000);
  const token = (await readFile(join(root, 'data/admin.token'), 'utf8')).trim();
  /** Each request has its own connection, because the agent resets that of an upload which it has refused early. */
  const send = (url: string, method: string, body?: Buffer, type = 'application/gzip') => {
    const headers = { authorization: `Bearer ${token}`, ...(body && { 'content-type': type }) };
    const dispatcher = new Agent({ keepAliveTimeout: 1, keepAliveMaxTimeout: 1 });
    // `fetch` would copy a buffer, which blocks this process and so delays its probes.
    const stream = body ? ReadableStream.from([body]) : null;
    return fetch(url, { method, body: stream, duplex: 'half', redirect: 'error', headers, dispatcher });
  };

  async function memoryMib(field: 'VmRSS' | 'VmHWM'): Promise<number> {
    const status = await readFile(`/proc/${child.pid}/status`, 'utf8');
    return Math.round(Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)?.[1]) / 1024);
  }

  return {
    request: (method: string, path: string, body?: Buffer) => send(api + path, method, body),
    pushManifest: (body: Buffer) =>
      send(`http://${ip}:15000/v2/shop/web/manifests/1`, 'PUT', body, 'application/vnd.oci.image.manifest.v1+json'),

    /** Runs an attack, and expects that the agent keeps answering and stays below its memory limit. Returns what it measured. */
    async survive(attack: () => Promise<unknown>) {
      await expect.poll(() => memoryMib('VmRSS'), { timeout: 90_000, interval: 500 }).toBeLessThan(IDLE_MEMORY_MIB_MAX);
      // This resets the peak, see proc_pid_clear_refs(5).
      await writeFile(`/proc/${child.pid}/clear_refs`, '5');
      let isRunning = true;
      let slowestProbeMs = 0;
      const watch = async () => {
        for (; isRunning; await delay(PROBE_EVERY_MS)) {
          const startMs = performance.now();
          await probe();
          slowestProbeMs = Math.max(slowestProbeMs, Math.round(performance.now() - startMs));
        }
      };
      const attacked = attack().finally(() => {
        isRunning = false;
      });
      await Promise.all([attacked, watch()]);
      const peakMib = await memoryMib('VmHWM');
      expect(peakMib, 'peak memory in MiB').toBeLessThan(MEMORY_MIB_MAX);
      return { peakMib, slowestProbeMs };
    },

    async stop() {
      child.kill('SIGKILL');
      await cluster.down();
      await rm(root, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}
