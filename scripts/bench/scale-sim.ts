import { MemoryMesh } from '../../test/framework/memory-mesh.ts';
import { storeApps } from '../../test/sim/framework/store-apps.ts';
import { round, table, writeResults } from './lib/results.ts';

/**
 * Simulates whole agents at the documented size: starts them with all apps running, cuts the power of five hosts, and measures
 * the virtual time until their replicas run elsewhere. It needs `node --max-old-space-size=15000`.
 */
const [hosts = 300, apps = 2_000, replicas = 5] = process.argv.slice(2).map(Number);
const FAILING = 5;
const MiB = 1024 ** 2;
const targets = { minutes: 20, memoryGiB: 16, replacedMs: 15_000 };

const mesh = await MemoryMesh.start({ hosts, latencyMs: 1, memoryBytes: 16_384 * MiB }, (created) => {
  created.checksInvariants = false;
  return storeApps(created, apps, replicas);
});
const used = () => ({
  minutes: round(process.uptime() / 60, 1),
  memoryGiB: round(process.resourceUsage().maxRSS / MiB, 1),
});

/** Counts the distinct replicas that run, according to the engines. */
function running(): number {
  const all = mesh.running.flatMap(({ engine }) => engine.containers.filter(({ state }) => state === 'running'));
  return new Set(all.map(({ labels }) => `${labels['shoal.app']}/${labels['shoal.replica']}`)).size;
}

async function until(what: string, condition: () => boolean): Promise<number> {
  const tookMs = await mesh.until(what, condition, 60_000);
  console.error(`${what} after ${tookMs} ms`, used());
  return tookMs;
}

await until('all hosts are ready', () => mesh.hosts.every(({ platform }) => platform.readiness().ready));
await until('all hosts route to all replicas', () =>
  mesh.hosts.every(
    ({ dataplane }) =>
      dataplane.model?.apps.values().reduce((sum, { app }) => sum + (app?.endpoints.length ?? 0), 0) ===
      apps * replicas,
  ),
);
await mesh.advance(5_000);

for (const { number, engine, dataplane } of mesh.hosts.slice(-FAILING)) {
  mesh.kill(number);
  engine.crash();
  dataplane.isDown = true;
}
const lost = apps * replicas - running();
const replacedMs = await until(`${lost} replicas are replaced`, () => running() === apps * replicas);
mesh.stop();
const measured = { ...used(), replacedMs };
table('whole agents', { target: targets, measured });
writeResults('scale-sim', { hosts, apps, replicas, lost, targets, measured });
