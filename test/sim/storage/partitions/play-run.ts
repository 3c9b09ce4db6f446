import assert from 'node:assert';
import { crc32 } from 'node:zlib';
import { loadLazyModules } from '../../../mixed/simulated/runtime.ts';
import { createSharedApi } from '../../../mixed/simulated/shared-api.ts';
import { SimulatedWorld } from '../../../mixed/simulated/simulated-world.ts';
import { Ledger } from './ledger.ts';
import { faultsOf } from './oracle.ts';
import { type Side, type SideName, sidesOf } from './placement.ts';
import { nameOf, type Run } from './runs.ts';
import { sendRow, serversOf } from './servers.ts';
import { setUp } from './set-up.ts';
import { onStack } from './stack.ts';
import { DAY_MS, steps, type Turn, waitFor } from './steps.ts';
import { APP, type Outcome, poll, type Say, User } from './user.ts';

/** Together 15 days. The first passes the 7 days of the bin, and the second the timers that the first has started. */
const JUMPS_MS = [8 * DAY_MS, 7 * DAY_MS];
/** The mesh counts as settled after this time without an operation. */
const QUIET_MS = 6_000;
const DEADLINE_MS = 90_000;

await loadLazyModules();
const api = await createSharedApi();

interface Result {
  readonly faults: readonly string[];
  /** The sides whose step did not take effect, as far as its user could tell. */
  readonly idleSides: readonly SideName[];
  /** The faults, and then the commands with their results. */
  readonly story: string;
}

/** A mesh with the stack that a run needs. */
interface Scene {
  readonly world: SimulatedWorld;
  /** One user for each member. */
  readonly users: readonly User[];
  readonly turns: Readonly<Record<SideName, Turn>>;
  readonly ledger: Ledger;
  /** What has gone wrong inside the agents, such as an unhandled rejection. */
  readonly defects: ReadonlySet<string>;
  readonly lines: readonly string[];
  readonly say: Say;
}

/** Starts the mesh of a run, sets up its stack, and plays a scenario on it. The name of the run decides all random choices. */
export async function onScene<T>(run: Run, play: (scene: Scene) => Promise<T>): Promise<T> {
  const { first, second } = sidesOf(run);
  const hosts = first.hosts.length + second.hosts.length;
  const workers = hosts - first.meshMembers;
  const layout = { seed: crc32(nameOf(run)), hosts, workers, zones: 1, stacks: 1, latencyMs: 2, features: [] };
  const defects = new Set<string>();
  const lines: string[] = [];
  let say: Say = () => {};
  const witness = {
    log: (host: string, level: string, text: string) => process.env.SIM_TRACE && say(`${host} ${level}: ${text}`),
    defect: (kind: string, detail: string) => void defects.add(`defect: ${kind}: ${detail}`),
    reboots: () => () => {},
  };
  await using world = await SimulatedWorld.start(layout, witness, api);
  const startMs = world.nowMs();
  say = (line) => void lines.push(`${((world.nowMs() - startMs) / 1_000).toFixed(1).padStart(9)} s  ${line}`);
  const ledger = new Ledger();
  const users = [...first.members, ...second.members].map((host) => new User(world, host, say));
  try {
    const firstVolume = await setUp(run, users, ledger);
    const turnOf = (side: Side): Turn => {
      const user = new User(world, side.members[0] ?? '', say);
      return { subject: run.subject, side, user, ledger, firstVolume, writeRow: rowWriter(user, side, ledger) };
    };
    const turns = { first: turnOf(first), second: turnOf(second) };
    return await play({ world, users, turns, ledger, defects, lines, say });
  } catch (error) {
    throw new Error(`${error}\n${lines.join('\n')}`, { cause: error });
  }
}

function rowWriter(user: User, { name: side }: Side, ledger: Ledger): Turn['writeRow'] {
  let count = 0;
  return async (deadlineMs, app = APP) => {
    const id = `${side}-side-${++count}`;
    if (!(await sendRow(user, app, id, deadlineMs))) return false;
    ledger.acknowledge({ app, id, side });
    user.say(`${app} has acknowledged the row ${id}`);
    return true;
  };
}

/** Cuts the mesh, runs one step on each side, heals the cut, and checks the mesh 15 days later. */
export const playRun = (run: Run): Promise<Result> =>
  onScene(run, async (scene) => {
    const heal = await cut(scene);
    const outcomes = await playSteps(run, scene);
    await heal();
    await passFifteenDays(scene);
    const faults = [...(await lastingFaults(scene)), ...scene.defects];
    const isIdle = (side: SideName) => outcomes[side] !== 'done' && outcomes[side] !== 'open';
    return {
      faults,
      idleSides: (['first', 'second'] as const).filter(isIdle),
      story: [...faults, ...scene.lines].join('\n'),
    };
  });

/** Splits the mesh, and returns the function that heals it. */
async function cut({ world, turns, users, say }: Scene): Promise<() => Promise<void>> {
  const [from, to] = [turns.first.side.hosts, turns.second.side.hosts];
  const servers = await serversOf(world);
  // The simulated Patroni does not see the network. Like the real one, it must give no role to a minority of the replicas.
  const minority = [from, to].find((hosts) => servers.filter(({ host }) => hosts.includes(host)).length < 2);
  if (servers.length === 3) world.isolateReplicas(minority ?? []);
  const undo = await world.inject({ kind: 'partition', from, to });
  say(`${from} are cut off from ${to}`);
  return async () => {
    await undo();
    world.isolateReplicas([]);
    say('the cut has healed');
    for (const user of users) await untilSeenAs(user, 'alive', [...from, ...to]);
  };
}

async function untilSeenAs(user: User, wanted: 'alive' | 'dead', hosts: readonly string[]): Promise<void> {
  const isSeen = async () =>
    (await user.list('listHosts', {})).every(({ name, status }) => !hosts.includes(name) || status === wanted);
  assert(await poll(user.world, DEADLINE_MS, isSeen), `${user.host} does not see ${hosts} as ${wanted}`);
}

async function playSteps(run: Run, { world, turns }: Scene): Promise<Record<SideName, Outcome>> {
  const [earlier, later] = run.order.startsWith('first')
    ? (['first', 'second'] as const)
    : (['second', 'first'] as const);
  async function untilCutIsNoticed(): Promise<void> {
    await untilSeenAs(turns.first.user, 'dead', turns.second.side.hosts);
    await untilSeenAs(turns.second.user, 'dead', turns.first.side.hosts);
  }
  const outcomes: Record<SideName, Outcome> = { first: 'refused', second: 'refused' };
  if (run.order.endsWith('at 1 s')) await world.sleep(1_000);
  else await untilCutIsNoticed();
  const { opposite, thenWaitsMs } = steps[run.second];
  const oppositeOutcome = (await opposite?.(turns.first)) ?? 'done';
  outcomes[earlier] = await steps[run[earlier]].run(turns[earlier]);
  await untilCutIsNoticed();
  outcomes[later] = await steps[run[later]].run(turns[later]);
  if (thenWaitsMs !== undefined) await waitFor(turns.second.user, thenWaitsMs);
  // A timer that is still on may delete the data, so the run proves nothing.
  if (oppositeOutcome !== 'done') outcomes.first = 'failed';
  return outcomes;
}

/** Jumps the clocks of all hosts, and lets the mesh finish its work before and after each jump. */
export async function passFifteenDays(scene: Scene): Promise<void> {
  await settle(scene);
  for (const ms of JUMPS_MS) {
    await scene.world.jump(ms);
    scene.say(`${ms / DAY_MS} days have passed`);
    await settle(scene);
  }
}

/** Waits until no operation has run for a while. One that waits for ever is left to the next jump, and to the checks. */
async function settle({ world, turns }: Scene): Promise<void> {
  let busyAtMs = world.nowMs();
  await poll(world, DEADLINE_MS, async () => {
    const running = await turns.first.user.list('listOperations', { query: { state: 'running' } });
    if (running.length > 0) busyAtMs = world.nowMs();
    return world.nowMs() - busyAtMs >= QUIET_MS;
  });
}

/** Returns the faults that any member still shows at the deadline. */
async function lastingFaults({ world, users, ledger }: Scene): Promise<string[]> {
  const endMs = world.nowMs() + DEADLINE_MS;
  for (const user of users) {
    let faults = await faultsOf(user, ledger);
    while (faults.length > 0 && world.nowMs() < endMs) {
      await world.sleep(QUIET_MS);
      faults = await faultsOf(user, ledger);
    }
    if (faults.length === 0) continue;
    await describeStack(user);
    return faults;
  }
  return [];
}

/** Adds the volumes and problems that a member lists to the story. */
async function describeStack(user: User): Promise<void> {
  for (const { name, hostName, dockerName, oldCopies } of await user.list('listVolumes', { query: onStack }))
    user.say(`the volume ${name} is in ${hostName}:${dockerName}, with the old copies ${JSON.stringify(oldCopies)}`);
  for (const { kind, subject, detail } of await user.list('listProblems', {}))
    user.say(`the problem ${kind} of ${subject}: ${detail}`);
}
