import { setTimeout as delay } from 'node:timers/promises';
import { waitFor } from '../../test/framework/wait.ts';
import { installFirstHost, joinSecondHost, on, removeGuests, shoal, startGuests } from '../../test/vm/guests.ts';
import { isQuick, round, table, writeResults } from './lib/results.ts';

/**
 * Counts the programs that the network service starts in an idle Debian 13 guest, in a mesh of two with a routed app. The kernel
 * traces every exec by the threads in the service's cgroup and their descendants. The default duration includes one full check.
 */
const MINUTES = Number(process.env.BENCH_MINUTES ?? (isQuick ? 2 : 11));
const SETTLE_MS = 30_000;
const WAIT_MS = 300_000;
const CGROUP = '/sys/fs/cgroup/system.slice/shoal-network.service';
const TRACER = '/sys/kernel/tracing/instances/shoal';

const started = async () => (await on('v1', `cat ${TRACER}/trace`)).match(/(?<= filename=)\S+/g) ?? [];
const cpuSeconds = async () => Number(await on('v1', `sed -n 's/^usage_usec //p' ${CGROUP}/cpu.stat`)) / 1e6;

async function prepareMesh(): Promise<void> {
  await startGuests();
  if ((await on('v1', 'command -v shoal || :')) === '') await installFirstHost();
  if ((await on('v2', 'command -v shoal || :')) === '') await joinSecondHost();
  await waitFor('the tunnel', async () => (await shoal('doctor')).includes('The tunnel to v2 is up'), WAIT_MS);
  await shoal('deploy shop/web --image web:1 --mode global --route shop.test:80');
  await delay(SETTLE_MS);
}

async function measure() {
  await on(
    'v1',
    `mkdir -p ${TRACER}; cd ${TRACER}; echo 1 >options/event-fork; cat ${CGROUP}/cgroup.threads >set_event_pid
    : >trace; echo 1 >events/sched/sched_process_exec/enable`,
  );
  const cpuBefore = await cpuSeconds();
  await delay(MINUTES * 60_000);
  const programs = await started();
  const cpuPercent = round((((await cpuSeconds()) - cpuBefore) / (MINUTES * 60)) * 100, 1);
  // A trace that has lost the service would also look idle.
  await on('v1', 'nft delete table inet shoal');
  await waitFor('the repair to appear in the trace', async () => (await started()).length > programs.length, WAIT_MS);
  await on('v1', `rmdir ${TRACER}`);
  return { programs, cpuPercent };
}

try {
  await prepareMesh();
  const { programs, cpuPercent } = await measure();
  const rows = Object.fromEntries(
    [...Map.groupBy(programs, (path) => path).set('all', programs)].map(([path, { length }]) => [
      path,
      { starts: length, perMinute: round(length / MINUTES, 2) },
    ]),
  );
  writeResults('idle-guest', { minutes: MINUTES, cpuPercent, programs: rows });
  table(`${MINUTES} idle minutes at ${cpuPercent} % CPU`, rows);
} finally {
  await removeGuests();
}
