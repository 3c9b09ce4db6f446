import { replaces } from './actions/volumes.ts';
import { isAccepted, kindOf } from './client.ts';
import type { Dice } from './dice.ts';
import type { Operation } from './mesh-state.ts';
import type { Run } from './run.ts';
import { adminDoes } from './settle.ts';
import type { HostFault, Fault as WorldFault } from './world.ts';

const DAY_MS = 86_400_000;
const AWAKE_MS = 15_000;

/** Time passes without a fault of any host. */
type Fault = WorldFault | { readonly kind: 'nothing' };

interface FaultChoice {
  readonly run: Run;
  readonly dice: Dice;
  /** A host without a fault. It is often the steward of a running operation, or has a volume. */
  readonly host: string;
}

interface FaultKind {
  readonly weight: number;
  readonly hostsMin?: number;
  /** Replaces undoing the fault. */
  readonly end?: (run: Run, host: string) => Promise<void>;
  /** True if 40 days pass before it ends. Only a theme has such a fault, and only in a simulated world. */
  readonly isLong?: true;
  readonly choose: (choice: FaultChoice) => readonly Fault[];
}

const onHost = (kind: HostFault['kind'], weight: number): FaultKind => ({
  weight,
  choose: ({ host }) => [{ kind, host }],
});

/** Cuts off the host, sometimes with others. */
function sidesOf({ run, dice, host }: FaultChoice) {
  const others = run.hosts.filter((other) => other !== host);
  const companions = others.slice(1).filter((other) => dice.chance(`with ${other}`, 0.2));
  return { from: [host, ...companions], to: others.filter((other) => !companions.includes(other)) };
}

export const faults: Readonly<Record<string, FaultKind>> = {
  'power-cut': onHost('power-cut', 3),
  'kill-agent': onHost('kill-agent', 3),
  'stop-agent': onHost('stop-agent', 1),
  'kill-engine': onHost('kill-engine', 2),
  freeze: onHost('freeze', 2),
  'full-disk': onHost('full-disk', 1),
  blackout: {
    weight: 1,
    choose: ({ run }) => run.hosts.flatMap((host) => (run.faulty.has(host) ? [] : { kind: 'power-cut', host })),
  },
  '40-days-pass': { weight: 0, isLong: true, choose: () => [{ kind: 'nothing' }] },
  'off-for-40-days': { ...onHost('power-cut', 0), hostsMin: 2, isLong: true },
  'lose-host': {
    weight: 1,
    hostsMin: 3,
    // h1 stays, as the member that is always there.
    choose: ({ run, host }) => (host === 'h1' || run.lost.size > 0 ? [] : [{ kind: 'power-cut', host }]),
    end: removeLostHost,
  },
  partition: { weight: 4, hostsMin: 2, choose: (choice) => [{ kind: 'partition', ...sidesOf(choice) }] },
  'one-way': {
    weight: 1,
    hostsMin: 2,
    choose(choice) {
      const { from, to } = sidesOf(choice);
      return [{ kind: 'one-way', ...(choice.dice.chance('inbound') ? { from: to, to: from } : { from, to }) }];
    },
  },
  'lose-messages': {
    weight: 1,
    hostsMin: 2,
    choose: ({ dice, host }) => [{ kind: 'lose-messages', host, percent: dice.pick('percent', [5, 15, 40]) }],
  },
  'delay-messages': {
    weight: 1,
    hostsMin: 2,
    choose: ({ dice, host }) => [{ kind: 'delay-messages', host, ms: dice.pick('delay', [200, 800, 3_000]) }],
  },
  'step-clock': {
    weight: 1,
    choose: ({ dice, host }) => [
      { kind: 'step-clock', host, ms: dice.pick('step', [-300_000, -70_000, -3_000, 3_000, 70_000, 300_000]) },
    ],
  },
  'crash-after': {
    weight: 3,
    choose: ({ dice, host }) => [
      { kind: 'crash-after', host, count: dice.int('count', 1, 12), of: dice.pick('of', ['writes', 'calls']) },
    ],
  },
};

/** The faults that hosts cannot tell from a partition. */
const SPLITS: readonly Fault['kind'][] = ['partition', 'one-way', 'freeze', 'lose-messages', 'delay-messages'];
const KILLS: readonly Fault['kind'][] = ['power-cut', 'kill-agent'];

function describe(fault: Fault): string {
  if (fault.kind === 'nothing') return 'the mesh is left alone';
  if ('from' in fault) return `${fault.kind} ${fault.from} ${fault.kind === 'one-way' ? '-/->' : '|'} ${fault.to}`;
  const { kind, host } = fault;
  if ('percent' in fault) return `${kind} ${host} ${fault.percent} %`;
  if ('ms' in fault) return `${kind} ${host} ${fault.ms / 1_000} s`;
  return 'count' in fault ? `${kind} ${host} ${fault.count} ${fault.of}` : `${kind} ${host}`;
}

/** Injects a fault, and undoes it after a while. Returns false if it finds no host for it. */
export async function injectFault(run: Run, name: string, dice: Dice, forMs?: number): Promise<boolean> {
  const kind = faults[name];
  if (kind === undefined) throw new Error(`there is no action or fault named "${name}"`);
  const work = await runningWork(run);
  const well = run.hosts.filter((host) => !run.faulty.has(host));
  const steward = work.find(({ host }) => well.includes(host))?.host;
  const isAimed = steward !== undefined && dice.chance('hits a steward', 0.6);
  const volumes = dice.chance('hits data') ? await run.admin().list('listVolumes') : [];
  // The loss of a volume with a standby has the most ways to go wrong.
  const aims = volumes.some(({ standby }) => standby) ? volumes.filter(({ standby }) => standby) : volumes;
  const containers = dice.chance('hits a primary', 0.1) ? await run.admin().list('listContainers') : [];
  const primaries = containers.filter(({ roles }) => roles?.some(({ name }) => name === 'primary'));
  const holders = well.filter((host) =>
    (primaries.length > 0 ? primaries : aims).some(({ hostName }) => hostName === host),
  );
  const host = isAimed ? steward : dice.among('host', holders.length > 0 ? holders : well, String);
  if (host !== undefined && run.faulty.has(host)) return false;
  const chosen = host === undefined ? [] : kind.choose({ run, dice, host });
  if (chosen.length === 0) return false;

  run.journal.count(`fault ${name}`);
  for (const { kind, host } of work)
    if (chosen.some((fault) => KILLS.includes(fault.kind) && 'host' in fault && fault.host === host))
      run.journal.count(`steward dies in ${kind}`);
  const durationMs = forMs ?? 1_000 * dice.pick('seconds', [1, 3, 8, 15, 15, 40, 40, 70]);
  await Promise.all(chosen.map((fault) => endure(run, kind, fault, durationMs + dice.int(describe(fault), 0, 2_000))));
  return true;
}

/** Kills the agent that drives an operation, at once or a little later, and starts it again soon. */
export async function killSteward(run: Run, dice: Dice, started: Operation): Promise<void> {
  const afterMs = dice.pick('steward dies after', [0, 0, 0, 20, 150, 500, 2_000]);
  if (afterMs > 0) await run.world.sleep(afterMs);
  const operation =
    afterMs > 0 ? await run.admin().get('getOperation', { params: { operation: started.id } }) : started;
  if (operation?.state !== 'running') return;
  const { name: host } = (await run.admin().list('listHosts')).find(({ id }) => id === operation.steward) ?? {};
  if (host === undefined || run.faulty.has(host)) return;
  run.journal.count(`steward dies in ${operation.kind}`);
  await endure(run, {}, { kind: 'kill-agent', host }, dice.pick('steward returns after', [500, 2_000, 8_000]));
}

/** Lists the running operations with their stewards, newest first. */
async function runningWork(run: Run): Promise<{ readonly kind: string; readonly host: string }[]> {
  const admin = run.admin();
  const operations = await admin.list('listOperations', { query: { state: 'running' } });
  const hosts = operations.length > 0 ? await admin.list('listHosts') : [];
  return operations
    .toSorted((a, b) => b.createdAt.localeCompare(a.createdAt))
    .map(({ kind, steward }) => ({ kind, host: hosts.find(({ id }) => id === steward)?.name ?? '' }));
}

async function endure(
  run: Run,
  { end, isLong }: Pick<FaultKind, 'end' | 'isLong'>,
  fault: Fault,
  durationMs: number,
): Promise<void> {
  const { world, mesh, journal, faulty, permits } = run;
  const agentOf = fault.kind === 'kill-agent' || fault.kind === 'stop-agent' ? fault.host : undefined;
  const ended = mesh.beginFault(SPLITS.includes(fault.kind), agentOf);
  if (fault.kind === 'step-clock') mesh.clockErrorMs = Math.max(mesh.clockErrorMs, Math.abs(fault.ms));
  const host = 'host' in fault ? fault.host : '';
  faulty.add(host);
  if (end !== undefined) run.lost.add(host);
  if (fault.kind === 'power-cut' || fault.kind === 'kill-engine') permits.open('stop', `@${host}`, world.nowMs());
  journal.say(`fault: ${describe(fault)}`);
  const undo = fault.kind === 'nothing' ? async () => {} : await world.inject(fault);
  await world.sleep(durationMs);
  if (isLong) await passFortyDays(run);
  if (end === undefined) journal.say(`end of: ${describe(fault)}`);
  await (end?.(run, host) ?? undo());
  faulty.delete(host);
  ended();
}

/** Lets more time pass than tombstones are kept. The agents run for a while every 10 days. */
async function passFortyDays(run: Run): Promise<void> {
  const { world, journal } = run;
  // An operation that slept for days would only miss its deadline.
  const isIdle = async () => (await runningWork(run)).length === 0;
  for (let step = 0; step < 4; step++) {
    for (let waitedMs = 0; waitedMs < AWAKE_MS * 4 && !(await isIdle()); waitedMs += 1_000) await world.sleep(1_000);
    await run.ledger.rememberFailovers();
    journal.say('10 days pass');
    await world.jump?.(10 * DAY_MS);
    await world.sleep(AWAKE_MS);
  }
}

/** Gives up a host and the data on it. */
async function removeLostHost(run: Run, host: string): Promise<void> {
  const request = { params: { host }, query: { force: true } };
  await run.eventually('a lost host can be removed', 10 * 60_000, async () => {
    const lists = await Promise.all(run.members.map((member) => run.client('admin', member).list('listVolumes')));
    const discards = lists.flat().flatMap((volume) => (volume.hostName === host ? replaces(volume).discards : []));
    const effects = { stops: ['*/*'], discards: [...discards, '*/old-copies'] };
    const reply = await adminDoes(run, `host rm ${host} --force`, 'removeHost', request, effects);
    const isGone = isAccepted(reply) || reply.status === 404;
    return isGone ? undefined : { kind: kindOf(reply.problem ?? {}), detail: reply.problem?.detail ?? 'no response' };
  });
}
