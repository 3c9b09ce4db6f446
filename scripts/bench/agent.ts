import { setTimeout as delay } from 'node:timers/promises';
import { deployed } from '../../test/framework/deploys.ts';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import type { RealHost } from '../../test/framework/real-host.ts';
import { agentPid, startedAtMs, waitUntilAllAlive } from './lib/agent-process.ts';
import { bursts, measureBurst } from './lib/bursts.ts';
import { lagOf } from './lib/event-loop.ts';
import { measureIdle } from './lib/idle.ts';
import { Observer } from './lib/observer.ts';
import { chosenParts, isQuick, median, round, runs, table, waitForIdle, writeResults } from './lib/results.ts';
import { Shoal } from './lib/shoal.ts';

/**
 * Measures an idle agent in a mesh of 5 hosts with 10 containers: memory, CPU, event-loop lag, the time to restart, and `shoal ps`.
 * `pssMiB` is the memory that stopping the process would free. The part `memory` measures what an agent keeps after bursts of work.
 */
const HOSTS = 5;
const CONTAINERS = 10;
const STARTS = runs(5);
const IDLE_SECONDS = isQuick ? 15 : 60;
/** After a deploy, an agent collects its garbage once, and V8 finishes compiling. */
const SETTLE_MS = 30_000;
const LAG_MS = isQuick ? 5_000 : 30_000;
const POLL_MS = 10;

/** Restarts an agent and measures the time from process start, including bin/shoal, until `/livez` and `/readyz` return 200. */
async function measureStart(cluster: RealCluster, host: RealHost): Promise<{ livezMs: number; readyzMs: number }> {
  const stopped = agentPid(host);
  process.kill(stopped, 'SIGTERM');
  while (isRunning(stopped)) await delay(POLL_MS);
  await waitForIdle();
  const observer = await Observer.of(host);
  const waitForOk = async (path: string) => {
    while ((await observer.get(path).catch(() => undefined))?.status !== 200) await delay(POLL_MS);
    return Date.now();
  };
  const started = cluster.script('start', host.name, 'agent');
  const liveAtMs = await waitForOk('/livez');
  const readyAtMs = await waitForOk('/readyz');
  await started;
  observer.close();
  const startMs = startedAtMs(agentPid(host));
  return { livezMs: round(liveAtMs - startMs), readyzMs: round(readyAtMs - startMs) };
}

/** Measures `shoal ps` from start to exit. The host's shell takes the time, so entering the host is not included. */
async function measurePs(host: RealHost): Promise<number> {
  await waitForIdle();
  return round(
    1_000 * Number(await host.exec('bash', '-ec', 'TIMEFORMAT=%R; { time shoal ps >/dev/null 2>&1; } 2>&1')),
  );
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

async function measureIdleAgent(): Promise<void> {
  const cluster = await RealCluster.up({ purpose: 'a', hosts: HOSTS });
  try {
    const shoal = new Shoal(cluster);
    await shoal.prepare();
    await shoal.deploy('resting', CONTAINERS);
    await shoal.settled('resting');
    await waitUntilAllAlive(cluster.hosts);
    await delay(SETTLE_MS);
    const idle = await measureIdle(cluster.hosts, IDLE_SECONDS);
    // Measured after the idle period, because the first request for metrics starts an extra timer.
    await lagOf(cluster.host(2));
    await delay(LAG_MS);
    const eventLoopLagMs = await lagOf(cluster.host(2));
    const psMs: number[] = [];
    for (let run = 0; run < runs(11); run++) psMs.push(await measurePs(cluster.host(1)));
    const ps = { medianMs: median(psMs), targetMs: 120 };
    const starts: Awaited<ReturnType<typeof measureStart>>[] = [];
    for (let run = 0; run < STARTS; run++) starts.push(await measureStart(cluster, cluster.host((run % HOSTS) + 1)));
    const livezMs = starts.map((start) => start.livezMs);
    const readyzMs = starts.map((start) => start.readyzMs);
    const targets = { rssMiB: 150, cpuPercent: 1 };
    writeResults('agent', {
      hosts: HOSTS,
      containers: CONTAINERS,
      targets,
      idle,
      eventLoopLagMs,
      ps: { ...ps, all: psMs },
      start: { livezMs: median(livezMs), readyzMs: median(readyzMs), all: starts },
    });
    table('idle agent', { [`median of ${HOSTS}`]: idle, target: targets });
    table('ms', { 'event-loop lag': eventLoopLagMs, start: { livez: median(livezMs), readyz: median(readyzMs) } });
    table('CLI', { 'shoal ps': ps });
  } finally {
    await cluster.down();
  }
}

async function measureBursts(): Promise<void> {
  const cluster = await RealCluster.up({ purpose: 'a', hosts: 2 });
  try {
    const hosts = { serving: cluster.host(1), owning: cluster.host(2) };
    await waitUntilAllAlive(cluster.hosts);
    await new Shoal(cluster).prepare();
    await hosts.serving.api('PATCH', '/v1/hosts/h1', { body: { cordoned: true } });
    await deployed(hosts.serving, 'bench/resting');
    await delay(IDLE_SECONDS * 1_000);
    const rows: Record<string, Awaited<ReturnType<typeof measureBurst>>['serving']> = {};
    for (const [name, burst] of Object.entries(bursts))
      for (const [role, row] of Object.entries(await measureBurst(hosts, burst))) rows[`${name}, ${role}`] = row;
    writeResults('agent-memory', { targetKeptMiB: 20, rows });
    table('RSS', rows);
  } finally {
    await cluster.down();
  }
}

const parts = chosenParts(['idle', 'memory']);
if (parts.includes('idle')) await measureIdleAgent();
if (parts.includes('memory')) await measureBursts();
