import { hash } from 'node:crypto';
import {
  measuredFormat,
  type Numbers,
  requestsFormat,
  usageFormat,
} from '../../agent/inspection/metrics/core/formats.ts';
import type { UsageSample } from '../../agent/inspection/metrics/core/history.ts';
import { resolutions } from '../../agent/inspection/metrics/core/range.ts';
import type { RingFormat } from '../../agent/inspection/metrics/core/ring.ts';
import { usageValueOf } from '../../agent/inspection/metrics/core/usage-history.ts';
import { RingFile } from '../../agent/inspection/metrics/ring-file.ts';
import type { UsageCounters } from '../../agent/inspection/metrics/usage-meter.ts';
import { LATENCY_BUCKETS_MS } from '../../agent/traffic/ingress/core/proxy-state.ts';
import { appRecords } from '../../agent/workloads/apps/records.ts';
import { answerRoutine } from '../../test/framework/database-execs.ts';
import type { MemoryHost } from '../../test/framework/memory-host.ts';
import type { MemoryMesh } from '../../test/framework/memory-mesh.ts';

const MiB = 2 ** 20;
const DAY_MS = 86_400_000;
const STEP_MS = 5_000;
const paths = ['/', '/products/linen-shirt', '/cart', '/products/canvas-tote', '/search?q=wool', '/checkout'];
/** The share of requests that take each time in milliseconds. */
const latencies = [
  [8, 0.35],
  [20, 0.4],
  [45, 0.18],
  [90, 0.055],
  [220, 0.015],
] as const;

const fractionOf = (text: string): number => hash('sha1', text, 'buffer').readUInt16BE() / 2 ** 16;

/** Returns a load of about 1, with a daily cycle and shorter waves that differ by name. */
function loadAt(name: string, atMs: number): number {
  const phase = name.length * 1.7;
  const wave = (periodMs: number) => Math.sin((2 * Math.PI * atMs) / periodMs + phase);
  return (
    1 + 0.35 * wave(DAY_MS) + 0.14 * wave(2_900_000) + 0.09 * wave(670_000) + 0.05 * wave(131_000) + 0.03 * wave(23_000)
  );
}

function usageOf({ name, memoryLimitBytes }: { name: string; memoryLimitBytes: number }, atMs: number): UsageSample {
  const [load, size] = [loadAt(name, atMs), (memoryLimitBytes || 384 * MiB) / MiB];
  const busy = load * (name.includes('-pr-') ? 0.05 : 1);
  return [
    size * 0.35 * busy,
    size * MiB * (0.42 + 0.06 * load),
    90_000 * busy,
    310_000 * busy,
    4_000 * busy,
    22_000 * busy,
  ];
}

const runningOn = ({ engine }: MemoryHost) => engine.containers.filter(({ state }) => state === 'running');

function hostUsageOf(host: MemoryHost, atMs: number): UsageSample {
  const system = usageOf({ name: host.name, memoryLimitBytes: 1_400 * MiB }, atMs);
  const [cpu = 0, memory = 0, received = 0, sent = 0, read = 0, written = 0] = usageValueOf([
    system,
    ...runningOn(host).map((each) => usageOf(each, atMs)),
  ]);
  return [cpu, memory, received, sent, read, written];
}

/** Returns the requests per second that one host's proxy gets for a route. */
const rateOf = ({ host = '', pathPrefix }: { host?: string; pathPrefix: string }, atMs: number): number =>
  (host.startsWith('shop.') ? 9 : host.includes('-pr-') ? 0.2 : 2) * loadAt(host + pathPrefix, atMs);

function simulateMeter(mesh: MemoryMesh, host: MemoryHost): void {
  const { engine, meter } = host;
  const totals = new Map<number, { atMs: number; sums: number[] }>();
  const count = (pid: number, sample: UsageSample): UsageCounters => {
    const atMs = mesh.clock.nowMs();
    const before = totals.get(pid) ?? { atMs, sums: [] };
    const sums = sample.map((rate, field) => (before.sums[field] ?? 0) + (rate * (atMs - before.atMs)) / 1_000);
    totals.set(pid, { atMs, sums });
    const [cpuMs = 0, , receivedBytes = 0, sentBytes = 0, readBytes = 0, writtenBytes = 0] = sums;
    return {
      cpuMicros: cpuMs * 1_000,
      memoryUsedBytes: Math.round(sample[1]),
      receivedBytes,
      sentBytes,
      readBytes,
      writtenBytes,
    };
  };
  const [inspect, create] = [engine.inspect.bind(engine), engine.create.bind(engine)];
  // The fake engine numbers its containers, and gives all of them the same pid.
  const pidOf = (engineId: string) => Number.parseInt(engineId, 16);
  engine.inspect = async (id, signal) => {
    const found = await inspect(id, signal);
    return found?.pid ? { ...found, pid: pidOf(found.engineId) } : found;
  };
  const health = { command: ['true'], intervalMs: 2_000, timeoutMs: 500, retries: 3, startPeriodMs: 0 };
  engine.create = (request, signal) =>
    create(/postgres|mariadb/.test(request.image) ? { ...request, health, command: [] } : request, signal);
  const exec = engine.exec.bind(engine);
  engine.exec = async (id, request, signal) => answerRoutine(request) ?? exec(id, request, signal);
  meter.host = async () => count(0, hostUsageOf(host, mesh.clock.nowMs()));
  meter.container = async (pid) => {
    const container = runningOn(host).find(({ engineId }) => pidOf(engineId) === pid);
    return container && count(pid, usageOf(container, mesh.clock.nowMs()));
  };
}

function serveRequests(mesh: MemoryMesh, host: MemoryHost): void {
  if (host.dataplane.isDown) return;
  const nowMs = mesh.clock.nowMs();
  const pick = (key: string) => {
    const fraction = fractionOf(`${key} ${nowMs}`);
    return {
      path: paths[Math.floor(fraction * paths.length)] ?? '/',
      durationMs: 6 + (Math.floor(fraction * 1e4) % 70),
      fraction,
    };
  };
  for (const route of host.proxy.state?.routes ?? []) {
    const requests = (rateOf(route, nowMs) * STEP_MS) / 1_000;
    for (const [latencyMs, share] of latencies)
      host.proxy.serve(route.id, {
        requests: Math.floor(requests * share + mesh.clock.random()),
        errors: 0,
        latencyMs,
      });
    const { path, durationMs, fraction } = pick(host.name + route.id);
    const client = `198.51.100.${Math.floor(fraction * 250)}`;
    const request = { client, scheme: 'https', host: route.host ?? '', method: 'GET', target: path, httpVersion: '2' };
    host.proxy.log(route.id, {
      ...request,
      timeMs: nowMs,
      requestId: hash('md5', client + nowMs),
      status: 200,
      sentBytes: 5_120,
      durationMs,
    });
    host.proxy.paths.push({
      routeId: route.id,
      atMs: nowMs,
      paths: [[path.replace(/\?.*/, ''), Math.ceil(requests), 0, Math.round(requests * durationMs), 3 * durationMs]],
    });
  }
  for (const { engineId, name } of runningOn(host)) {
    const { path, durationMs, fraction } = pick(name);
    if (/-(web|api|site|wordpress)-/.test(name))
      host.engine.write(engineId, [`GET ${path} \x1b[32m200\x1b[0m ${durationMs} ms`]);
    else if (name.includes('-worker-'))
      host.engine.write(engineId, [`Resized image ${Math.floor(fraction * 9_000)}.jpg in ${9 * durationMs} ms`]);
    else if (name.includes('-db-') && fraction < 0.2)
      host.engine.write(engineId, [`LOG:  checkpoint complete: wrote ${durationMs} buffers`]);
  }
}

/** Gives the simulated containers usage and logs, and the proxies requests. */
export function simulateLoad(mesh: MemoryMesh): void {
  for (const host of mesh.hosts) {
    simulateMeter(mesh, host);
    host.volumeFiles.measure = async (volume) => ({
      sizeBytes: (volume.includes('uploads') ? 2_310 : 640) * MiB,
      isEmpty: false,
    });
    host.layers.setQuota(80 * 2 ** 30);
    host.proxy.idleMsOf = () => 0;
    mesh.clock.every(STEP_MS, () => serveRequests(mesh, host));
  }
}

/** Replaces the metrics files with a day of the current load. Simulating that day would take minutes. */
export async function writeHistory(mesh: MemoryMesh): Promise<void> {
  const { platform, services } = mesh.host(1);
  const nowMs = mesh.clock.nowMs();
  for (const host of mesh.hosts) {
    const folder = host.folder('metrics');
    const write = async (subject: string, format: RingFormat<Numbers>, valueAt: (atMs: number) => Numbers) => {
      const name = `${subject}.${format.extension}`;
      await folder.remove(name);
      // Oldest first, because every point also takes a slot in the finer rings.
      for (const [index, { stepMs, spanMs }] of [...resolutions.entries()].reverse()) {
        const file = new RingFile(folder, name, format, () => {});
        const untilMs = nowMs - (resolutions[index - 1]?.spanMs ?? 0);
        for (let atMs = nowMs - Math.min(spanMs, DAY_MS), count = 1; atMs < untilMs; atMs += stepMs, count++) {
          file.add(
            atMs,
            valueAt(atMs).map((value, field) =>
              format === usageFormat && field === 6 ? value : Math.round((value * stepMs) / STEP_MS),
            ),
          );
          if (count % 100 === 0) await file.flush();
        }
        await file.flush();
      }
    };
    await write('host', usageFormat, (atMs) => usageValueOf([hostUsageOf(host, atMs)]));
    await write('host', measuredFormat, () => [STEP_MS]);
    const uidOf = ({ stack, app }: { stack: string; app: string }) =>
      services.catalog.get(appRecords.key(stack, app))?.value.uid ?? '';
    const own = platform.containers().filter(({ hostId }) => hostId === host.id);
    for (const [uid, containers] of Map.groupBy(own, uidOf)) {
      const running = runningOn(host).filter(({ name }) => containers.some((each) => each.name === name));
      await write(uid, usageFormat, (atMs) => usageValueOf(running.map((each) => usageOf(each, atMs))));
    }
    for (const route of platform.ingress.routes({})) {
      const served = host.proxy.state?.routes.find(({ id }) => id === route.id);
      if (served === undefined) continue;
      await write(`${uidOf(route)}.${route.id}`, requestsFormat, (atMs) => {
        const requests = (rateOf(served, atMs) * STEP_MS) / 1_000;
        return [0, ...[...LATENCY_BUCKETS_MS, 0].map((_, bucket) => requests * (latencies[bucket - 1]?.[1] ?? 0))];
      });
    }
  }
}
