import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { type RealCluster, spawnInCluster } from '../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../test/framework/real-host.ts';
import { waitFor } from '../../../test/framework/wait.ts';
import { measureIdle } from './idle.ts';
import { round, spread, waitForIdle } from './results.ts';

const APART_MS = 400;
/** Pause between a member's recovery and the next failure. */
const SETTLE_MS = 3_000;
/** Shoal's gossip is always encrypted. */
const KEY = randomBytes(32).toString('base64');

/** Runs `serf agent` (Debian's package, default LAN profile) on one host and follows its standard output. */
class SerfAgent {
  readonly host: RealHost;
  readonly #process: ChildProcess;
  readonly #listeners = new Set<(line: string) => void>();

  constructor(cluster: RealCluster, host: RealHost, join: string | undefined) {
    this.host = host;
    const flags = [
      '-node',
      host.name,
      '-bind',
      `${host.ip}:7946`,
      '-encrypt',
      KEY,
      ...(join === undefined ? [] : ['-join', join]),
    ];
    this.#process = spawnInCluster(cluster, 'exec', host.name, '--', 'serf', 'agent', '-log-level', 'info', ...flags);
    this.#process.on('error', () => undefined);
    if (this.#process.stdout !== null) {
      createInterface({ input: this.#process.stdout }).on('line', (line) => {
        for (const listener of this.#listeners) listener(line);
      });
    }
  }

  /** Resolves when the agent logs this event for a member, with the monotonic time in milliseconds. */
  logs(event: 'EventMemberFailed' | 'EventMemberUpdate', member: string): Promise<number> {
    return new Promise((resolve) => {
      const listener = (line: string) => {
        if (!`${line} `.includes(`${event}: ${member} `)) return;
        this.#listeners.delete(listener);
        resolve(performance.now());
      };
      this.#listeners.add(listener);
    });
  }

  stop(): void {
    this.#process.kill();
  }
}

/** Runs the equivalent measurements on Serf, on a cluster without Shoal agents. */
export async function measureSerf(
  cluster: RealCluster,
  options: { changes: number; losses: number; idleSeconds: number },
) {
  const agents = new Map<string, SerfAgent>();
  const start = (host: RealHost) => {
    const [other] = cluster.hosts.filter((each) => each !== host);
    agents.set(host.name, new SerfAgent(cluster, host, agents.size === 0 ? undefined : other?.ip));
  };
  try {
    for (const host of cluster.hosts) {
      start(host);
      await waitFor(`serf to run on ${host.name}`, () => pidOf(host));
    }
    await complete(cluster);
    await delay(options.idleSeconds * 1_000);
    const { summary: idle } = await measureIdle(cluster.hosts, options.idleSeconds, pidOf);
    const tagMs = await tagChanges([...agents.values()], options.changes);
    const offMs: number[] = [];
    for (let run = 0; run < options.losses; run++) {
      const victim = cluster.hosts[(run + 1) % cluster.hosts.length];
      if (victim === undefined) break;
      await waitForIdle();
      const others = [...agents.values()].filter(({ host }) => host !== victim);
      const startMs = performance.now();
      const known = Promise.all(others.map((agent) => agent.logs('EventMemberFailed', victim.name)));
      await cluster.script('off', victim.name);
      offMs.push(round(Math.max(...(await known)) - startMs));
      console.error(`serf: off of ${victim.name}: failed for all after ${offMs.at(-1)} ms`);
      await cluster.script('on', victim.name);
      start(victim);
      await complete(cluster);
      await delay(SETTLE_MS);
    }
    return { idle, tagMs: spread(tagMs), offMs };
  } finally {
    for (const agent of agents.values()) agent.stop();
  }
}

/** Measures the time from the moment at which an agent logs a change of its own tags until all others have logged it. */
async function tagChanges(agents: readonly SerfAgent[], changes: number): Promise<number[]> {
  const times: number[] = [];
  for (let change = 0; change < changes; change++) {
    await delay(APART_MS);
    const writer = agents[change % agents.length];
    if (writer === undefined) break;
    const seen = Promise.all(agents.map((agent) => agent.logs('EventMemberUpdate', writer.host.name)));
    await writer.host.exec('serf', 'tags', '-set', `change=${change}`);
    const seenAtMs = await seen;
    times.push(Math.max(...seenAtMs) - Math.min(...seenAtMs));
  }
  return times;
}

async function complete({ hosts }: RealCluster): Promise<void> {
  for (const host of hosts) {
    await waitFor(`serf on ${host.name} to see all as alive`, async () => {
      const members = JSON.parse(await host.exec('serf', 'members', '-format', 'json')) as {
        readonly members: readonly { readonly status: string }[];
      };
      return members.members.filter(({ status }) => status === 'alive').length === hosts.length;
    });
  }
}

/** Returns the pid of a host's Serf agent. */
function pidOf(host: RealHost): number {
  for (const entry of readdirSync('/proc')) {
    try {
      if (readFileSync(`/proc/${entry}/comm`, 'utf8').trim() !== 'serf') continue;
      if (!readFileSync(`/proc/${entry}/cmdline`, 'utf8').split('\0').includes(host.name)) continue;
      return Number(entry);
    } catch {
      // Not a process, or it has exited.
    }
  }
  throw new Error(`no serf runs on ${host.name}`);
}
