import { type ClientRequest, type IncomingMessage, request } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { decodeShellFrame, encodeShellFrame } from '../../protocol/inspection/shell-frames.ts';
import type { Container } from '../../protocol/schemas/foundation/host.ts';
import type { ShellTicket } from '../../protocol/schemas/inspection/shell.ts';
import { openApiProxy } from '../../test/framework/api-proxy.ts';
import { containersOf, deleteApp, deployed } from '../../test/framework/deploys.ts';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import { viewShell } from '../../test/framework/shell-viewer.ts';
import { waitFor } from '../../test/framework/wait.ts';
import { agentPid, memoryOf, waitUntilAllAlive } from './lib/agent-process.ts';
import { measureIdle } from './lib/idle.ts';
import { measureLogSearch } from './lib/log-search.ts';
import { chosenParts, isQuick, median, round, runs, spread, table, waitForIdle, writeResults } from './lib/results.ts';
import { measureWhatIf } from './lib/whatif.ts';

/**
 * Measures streams between hosts: shell echo latency, log throughput, memory with many open shells and log readers, and the CPU
 * cost of usage sampling. Clients connect to h1 (`serving`) through a tunnel, which adds a hop. Containers run on h2 (`owning`).
 */
const MiB = 1024 ** 2;
const API_PORT = 7420;
const ECHOES = isQuick ? 200 : 1_000;
const READS = runs(5);
const STREAMS = 50;
const SHELLS = 100;
const SAMPLE_SECONDS = isQuick ? 10 : 30;
const SAMPLED = 30;
const IDLE_SECONDS = isQuick ? 15 : 60;
const LINE = 'x'.repeat(99);
/** Few enough to fit in the 10 MiB of JSON logs that Docker keeps per container. */
const LINES = 50_000;

const sh = (script: string, memoryBytes = 32 * MiB) => ({ entrypoint: ['sh', '-c'], command: [script], memoryBytes });

/** Deploys one container to h2. */
async function onH2(cluster: RealCluster, app: string, script: string): Promise<Container> {
  await deployed(cluster.host(1), `bench/${app}`, { spec: sh(script) });
  const [container] = await containersOf(cluster.host(1), `bench/${app}`);
  if (container?.hostName !== 'h2') throw new Error(`${app} is on ${container?.hostName}`);
  return container;
}

/** Measures the round trip of single bytes typed at h1 into a terminal on h2, in milliseconds. */
async function measureEcho(cluster: RealCluster, container: Container): Promise<number[]> {
  const body = { command: ['cat'], tty: true };
  const { body: ticket } = await cluster
    .host(1)
    .api<ShellTicket>('POST', `/v1/containers/${container.id}/shells`, { body });
  const { url, close } = await openApiProxy(cluster.host(1));
  const socket = new WebSocket(url.replace('http', 'ws') + ticket.url);
  socket.binaryType = 'arraybuffer';
  let arrived = () => {};
  socket.addEventListener('message', ({ data }) => {
    const frame = decodeShellFrame(new Uint8Array(data as ArrayBuffer));
    if (frame?.type !== 'output') return;
    arrived();
  });
  await new Promise((opened) => socket.addEventListener('open', opened));
  const times: number[] = [];
  for (let echo = 0; echo < ECHOES; echo++) {
    const echoed = new Promise<void>((resolve) => {
      arrived = resolve;
    });
    const startMs = performance.now();
    socket.send(encodeShellFrame({ type: 'input', bytes: Buffer.from('x') }));
    await echoed;
    times.push(performance.now() - startMs);
    await delay(2);
  }
  socket.close();
  close();
  return times;
}

/** Opens the log of a container on h2 through h1. */
async function openLog(
  cluster: RealCluster,
  container: Container,
  query: string,
): Promise<{ asked: ClientRequest; response: IncomingMessage }> {
  const socketPath = await cluster.host(1).tunnel(API_PORT);
  const headers = { authorization: `Bearer ${await cluster.host(1).token()}` };
  const path = `/v1/containers/${container.id}/logs${query}`;
  return new Promise((resolve, reject) => {
    const asked = request({ socketPath, path, headers }, (response) => resolve({ asked, response }));
    asked.on('error', reject).end();
  });
}

async function measureRead(cluster: RealCluster, container: Container) {
  const startMs = performance.now();
  const { response } = await openLog(cluster, container, '');
  let [bytes, lines] = [0, 0];
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    for (const byte of chunk) if (byte === 10) lines += 1;
  }
  const seconds = (performance.now() - startMs) / 1_000;
  return {
    lines,
    linesPerS: lines / seconds,
    mbPerS: (lines * LINE.length) / 1e6 / seconds,
    wireMbPerS: bytes / 1e6 / seconds,
  };
}

const rss = (cluster: RealCluster) => ({
  servingMiB: round(memoryOf(agentPid(cluster.host(1))).rssBytes / MiB, 1),
  owningMiB: round(memoryOf(agentPid(cluster.host(2))).rssBytes / MiB, 1),
});

/** Samples both agents once per second and returns their peak RSS. */
async function peakRss(cluster: RealCluster) {
  const samples: ReturnType<typeof rss>[] = [];
  for (let second = 0; second < SAMPLE_SECONDS; second++) {
    await delay(1_000);
    samples.push(rss(cluster));
  }
  return {
    servingMiB: Math.max(...samples.map(({ servingMiB }) => servingMiB)),
    owningMiB: Math.max(...samples.map(({ owningMiB }) => owningMiB)),
  };
}

/** Measures the memory of both agents while many shells are open. Each shell has run one command. */
async function measureShells(cluster: RealCluster, container: Container) {
  const { url, close } = await openApiProxy(cluster.host(1));
  const path = `/v1/containers/${container.id}/shells`;
  const viewers = await Promise.all(
    Array.from({ length: SHELLS }, async () => {
      const { body } = await cluster.host(1).api<ShellTicket>('POST', path, { body: { command: ['sh'] } });
      return viewShell(url, body);
    }),
  );
  for (const viewer of viewers) viewer.type('echo $((41+1))\n');
  await waitFor('every shell to echo', () => viewers.every((viewer) => viewer.text().includes('42')));
  const memory = await peakRss(cluster);
  for (const viewer of viewers) viewer.type('exit\n');
  await waitFor('every shell to end', () => viewers.every((viewer) => viewer.exitCode() !== undefined));
  for (const viewer of viewers) viewer.close();
  close();
  return memory;
}

/** Measures the memory of both agents while many clients follow a log, either reading it or stalled. */
async function measureMemory(cluster: RealCluster, container: Container, isReading: boolean) {
  const open = await Promise.all(
    Array.from({ length: STREAMS }, () => openLog(cluster, container, '?follow=true&tail=100')),
  );
  let bytes = 0;
  for (const { response } of open) {
    response.on('error', () => {});
    if (isReading) response.on('data', (chunk: Buffer) => (bytes += chunk.length));
    else response.pause();
  }
  const memory = await peakRss(cluster);
  for (const { asked } of open) asked.destroy();
  return { ...memory, readMbPerS: round(bytes / 1e6 / SAMPLE_SECONDS, 1) };
}

async function measureStreams(): Promise<void> {
  const cluster = await RealCluster.up({ purpose: 'b', hosts: 3 });
  try {
    await waitUntilAllAlive(cluster.hosts);
    await cluster.host(1).api('PATCH', '/v1/stacks/bench', { body: {} });
    const owner = [cluster.host(2)];
    const { summary: empty } = await measureIdle(owner, IDLE_SECONDS);
    for (const name of ['h1', 'h3'])
      await cluster.host(1).api('PATCH', `/v1/hosts/${name}`, { body: { cordoned: true } });
    await deployed(cluster.host(1), 'bench/many', { replicas: SAMPLED, spec: sh('exec sleep 100000', 8 * MiB) });
    const { summary: sampled } = await measureIdle(owner, IDLE_SECONDS);
    await deleteApp(cluster.host(1), 'bench/many');

    const shell = await onH2(cluster, 'shell', 'exec sleep 100000');
    await waitForIdle();
    const idle = rss(cluster);
    const echoMs = spread(await measureEcho(cluster, shell), 2);
    const shells = await measureShells(cluster, shell);
    const log = await onH2(cluster, 'log', `yes ${LINE} | head -n ${LINES}; exec sleep 100000`);
    await delay(3_000);
    const reads: Awaited<ReturnType<typeof measureRead>>[] = [];
    for (let read = 0; read < READS; read++) reads.push(await measureRead(cluster, log));
    const chatty = await onH2(cluster, 'chatty', `while true; do yes ${LINE} | head -n 100; sleep 0.1; done`);
    const reading = await measureMemory(cluster, chatty, true);
    const flood = await onH2(cluster, 'flood', `yes ${LINE}`);
    const slow = await measureMemory(cluster, flood, false);

    const read = {
      lines: median(reads.map(({ lines }) => lines)),
      linesPerS: round(median(reads.map(({ linesPerS }) => linesPerS))),
      mbPerS: round(median(reads.map(({ mbPerS }) => mbPerS)), 1),
      wireMbPerS: round(median(reads.map(({ wireMbPerS }) => wireMbPerS)), 1),
    };
    const memory = { idle, shells, reading, slow };
    const sampling = { containers: SAMPLED, cpuPercent: sampled.cpuPercent, emptyCpuPercent: empty.cpuPercent };
    writeResults('streams', {
      echoMs,
      read: { ...read, all: reads },
      streams: STREAMS,
      shells: SHELLS,
      memory,
      sampling,
    });
    table('ms', { 'shell echo': echoMs });
    table('a log', { 'lines of 100 B': read });
    table('MiB', {
      idle: idle,
      [`${SHELLS} shells`]: shells,
      [`${STREAMS} active readers`]: reading,
      [`${STREAMS} stalled readers`]: slow,
    });
    table('% of a core', {
      [`${SAMPLED} containers`]: { agent: sampled.cpuPercent },
      none: { agent: empty.cpuPercent },
    });
  } finally {
    await cluster.down();
  }
}

const parts = chosenParts(['streams', 'search', 'whatif']);
if (parts.includes('streams')) await measureStreams();
if (parts.includes('search')) await measureLogSearch();
if (parts.includes('whatif')) await measureWhatIf();
