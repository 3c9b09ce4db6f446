import { setTimeout as delay } from 'node:timers/promises';
import { createApi } from '../../agent/daemon/api.ts';
import { listConsoleFiles } from '../../agent/daemon/console-files.ts';
import { silentLog } from '../../agent/foundation/lib/log.ts';
import manifest from '../../package.json' with { type: 'json' };
import {
  type ApiRequest,
  type ApiResponse,
  buildRequest,
  type CallRoute,
  type UntypedRequest,
} from '../../protocol/api-client.ts';
import type { MemoryHost } from '../../test/framework/memory-host.ts';
import { MemoryMesh } from '../../test/framework/memory-mesh.ts';
import { pullBuiltImages } from '../../test/sim/stacks/deploys/git-scenario.ts';
import { cutPower } from '../../test/sim/storage/standbys/scenario.ts';
import { type Demo, images, setUpCompany } from './company.ts';
import { simulateLoad, writeHistory } from './load.ts';

const TICK_MS = 250;
/** The most time that one tick simulates. Catching up with a laptop's night of sleep would take many minutes. */
const CATCH_UP_MS_MAX = 60_000;
const OCI = 'application/vnd.oci.image';
const AGE_MS = 3 * 86_400_000;

/** Adds an image to its upstream registry. Its layer has a size but no content, which a simulated engine never asks for. */
function publish({ upstream }: MemoryMesh, image: string, size: number): void {
  const [name = '', tag = ''] = image.split(':');
  const [url, repository] = name.startsWith('ghcr.io/')
    ? ['https://ghcr.io', name.slice('ghcr.io/'.length)]
    : ['https://registry-1.docker.io', `library/${name}`];
  const content = Buffer.from(JSON.stringify({ architecture: 'amd64', os: 'linux', comment: image, config: {} }));
  const config = { mediaType: `${OCI}.config.v1+json`, digest: upstream.addBlob(content), size: content.length };
  const layers = [{ mediaType: `${OCI}.layer.v1.tar+gzip`, digest: upstream.addBlob(Buffer.from(image)), size }];
  const mediaType = `${OCI}.manifest.v1+json`;
  upstream.addManifest(
    url,
    repository,
    tag,
    Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType, config, layers })),
    mediaType,
  );
}

/** Keeps the mesh's clock at the real time, until the signal is aborted. */
async function followRealTime({ clock }: MemoryMesh, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const behindMs = Math.max(0, Date.now() - clock.nowMs());
    clock.sleep(Math.max(0, behindMs - CATCH_UP_MS_MAX));
    await clock.advance(Math.min(behindMs, CATCH_UP_MS_MAX));
    await delay(TICK_MS);
  }
}

interface DemoOptions {
  readonly hasIncidents?: boolean;
  /** Gets a description of each step of the set-up before it starts. */
  readonly onStep?: (step: string) => void;
}

/** Starts a small company's mesh, which then runs in real time. The agents are real; engines, proxies and the forge are simulated. */
export async function startDemo({ hasIncidents = true, onStep = () => {} }: DemoOptions = {}) {
  onStep('Starting five hosts');
  const registry: string[] = [];
  const mesh = await MemoryMesh.start({
    hosts: 5,
    agentVersion: manifest.version,
    names: ['fra-1', 'fra-2', 'ams-1', 'ams-2', 'ams-worker'],
    zones: ['fra', 'fra', 'ams', 'ams', 'ams'],
    workers: [5],
    sites: [1, 2, 3, 4, 5].map((number) => ({ address: `203.0.113.${number}` })),
    memoryBytes: 8 * 2 ** 30,
    startMs: Date.now() - AGE_MS,
    registry,
  });
  mesh.checksInvariants = false;
  pullBuiltImages(mesh, registry);
  for (const [index, image] of images.entries()) publish(mesh, image, (index + 2) * 23_400_000);
  simulateLoad(mesh);
  const api = await createApi({ platform: mesh.host(1).platform, log: silentLog });
  const { token, secretHash } = mesh.host(1).platform.users.newSecret();
  await mesh.run(1, { kind: 'robot.create', name: 'admin', meshRole: 'admin', secretHash });
  const demo: Demo = {
    mesh,
    token,
    async call<N extends CallRoute>(name: N, request: ApiRequest<N>): Promise<ApiResponse<N>> {
      const { method, path, body } = buildRequest(name, request as UntypedRequest);
      const headers = { authorization: `Bearer ${demo.token}`, ...(body && { 'content-type': 'application/json' }) };
      const pending = api.inject({ method, url: path, headers, ...(body && { payload: body }) });
      // Hashing a password and loading a module take real time, in which the virtual clock should not run on.
      await Promise.race([
        pending,
        new Promise((resolve) => setTimeout(resolve, /Invitation|Session/.test(name) ? 5_000 : 20)),
      ]);
      const response = await mesh.settle(pending);
      if (response.statusCode >= 400) throw new Error(`${name} failed: ${response.body}`);
      return JSON.parse(response.body || '{}');
    },
    async skipTo(hoursAgo) {
      mesh.clock.sleep(Math.max(0, Date.now() - hoursAgo * 3_600_000 - mesh.clock.nowMs()));
      await mesh.advance(5_000);
    },
  };
  await setUpCompany(demo, hasIncidents, onStep);
  onStep('Writing a day of metrics');
  await writeHistory(mesh);
  await mesh.clock.advance(Math.max(0, Date.now() - mesh.clock.nowMs()));
  const stopped = new AbortController();
  const ticks = followRealTime(mesh, stopped.signal);
  return {
    ...demo,
    switchOff: (host: MemoryHost) => cutPower(mesh, host),
    async switchOn(host: MemoryHost) {
      host.engine.recover();
      host.dataplane.isDown = false;
      await mesh.boot(host.number);
      pullBuiltImages(mesh, registry, [host]);
    },
    async [Symbol.asyncDispose]() {
      stopped.abort();
      await ticks;
      await api.close();
      mesh.stop();
    },
  };
}
export type RunningDemo = Awaited<ReturnType<typeof startDemo>>;

/** Starts the company's mesh, and serves the built console from its first host, on loopback. */
export async function serveDemo(options: DemoOptions = {}) {
  const demo = await startDemo(options);
  const { platform } = demo.mesh.host(1);
  const api = await createApi({ platform, log: silentLog, console: await listConsoleFiles() });
  return {
    ...demo,
    url: await api.listen({ port: 0, host: '127.0.0.1' }),
    async [Symbol.asyncDispose]() {
      await api.close();
      await demo[Symbol.asyncDispose]();
    },
  };
}
