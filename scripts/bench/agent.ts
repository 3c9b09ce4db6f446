import { setTimeout as delay } from 'node:timers/promises';
import { deployed } from '../../test/framework/deploys.ts';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import type { RealHost } from '../../test/framework/real-host.ts';
import { measureStart, waitUntilAllAlive } from './lib/agent-process.ts';
import { bursts, measureBurst } from './lib/bursts.ts';
import { lagOf } from './lib/event-loop.ts';
import { measureIdle } from './lib/idle.ts';
import {
  chosenParts,
  isQuick,
  median,
  recordFigure,
  round,
  runs,
  table,
  waitForIdle,
  writeResults,
} from './lib/results.ts';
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

/** Measures a command from start to exit. The host's shell takes the time, so entering the host is not included. */
async function measureCommand(host: RealHost, ...command: string[]): Promise<number> {
  const script = 'TIMEFORMAT=%R; { time "$@" >/dev/null 2>&1; } 2>&1';
  return round(1_000 * Number(await host.exec('bash', '-ec', script, 'bash', ...command)));
}

async function measureRestart(host: RealHost) {
  await host.stop('agent');
  await waitForIdle();
  return measureStart(host);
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
    const emptyMs: number[] = [];
    for (let run = 0; run < runs(11); run++) {
      await waitForIdle();
      psMs.push(await measureCommand(cluster.host(1), 'shoal', 'ps'));
      emptyMs.push(await measureCommand(cluster.host(1), process.execPath, '/dev/null'));
    }
    const ps = { medianMs: median(psMs), targetMs: 2 * median(emptyMs) };
    const starts: Awaited<ReturnType<typeof measureStart>>[] = [];
    for (let run = 0; run < STARTS; run++) starts.push(await measureRestart(cluster.host((run % HOSTS) + 1)));
    const livezMs = starts.map((start) => start.livezMs);
    const readyzMs = starts.map((start) => start.readyzMs);
    const targets = { rssMiB: 150, cpuPercent: 1 };
    recordFigure('idleCpu', idle.cpuPercents);
    recordFigure('start', readyzMs);
    recordFigure('ps', psMs, emptyMs);
    writeResults('agent', {
      hosts: HOSTS,
      containers: CONTAINERS,
      targets,
      idle: idle.summary,
      eventLoopLagMs,
      ps: { ...ps, all: psMs },
      start: { livezMs: median(livezMs), readyzMs: median(readyzMs), all: starts },
    });
    table('idle agent', { [`median of ${HOSTS}`]: idle.summary, target: targets });
    table('ms', {
      'event-loop lag': eventLoopLagMs,
      start: { livez: round(median(livezMs)), readyz: round(median(readyzMs)) },
    });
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
