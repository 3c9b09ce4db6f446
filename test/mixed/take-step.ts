import { type Intent, Turn } from './actions/action.ts';
import { actions } from './actions/index.ts';
import { type Client, codesOf, isAccepted, isRefused, type Reply } from './client.ts';
import type { Dice } from './dice.ts';
import { injectFault, killSteward } from './faults.ts';
import type { Operation } from './mesh-state.ts';
import { perform } from './perform.ts';
import { type Preparation, preparationsOf, remedyFor } from './preparations.ts';
import type { Run } from './run.ts';
import type { Step } from './scenario.ts';
import { answer, settle } from './settle.ts';
import { WORKS } from './test-app.ts';
import type { UserName } from './users.ts';

const ATTEMPTS_MAX = 4;
/** A restore needs a backup, which needs a volume. Longer chains are not worth their time. */
const DEPTH_MAX = 3;
/** How long a user waits for something to appear, or for an operation that is in the way. */
const PATIENCE_MS = 24_000;
const LOOK_MS = 1_500;
/** The share of a team user's steps whose subject is picked from all teams, to try the table of roles. */
const TRESPASS_SHARE = 0.3;

/** One user's wish to do something. */
interface Task {
  readonly what: string;
  readonly client: Client;
  readonly dice: Dice;
  /** Names the release that it deploys. */
  readonly name: string;
  readonly isPatient: boolean;
  /** How many steps it is a preparation of. */
  readonly depth: number;
}

/** What a user is about to send. `intent` is undefined if there is nothing to act on. */
interface Choice {
  readonly client: Client;
  readonly intent: Intent | undefined;
  /** The epoch of the mesh, if it was settled when the user looked at it. */
  readonly settledAt: number | undefined;
}

/** The last request of a task. */
interface Result {
  readonly intent: Intent;
  readonly reply: Reply;
  readonly hasChanged: boolean;
}

/** Plays the steps of a scenario, each at its time. */
export async function playSteps(run: Run, steps: readonly Step[]): Promise<void> {
  let queue = Promise.resolve();
  const faults: Promise<void>[] = [];
  async function playInTurn(step: Step): Promise<void> {
    if (step.afterMs !== undefined) await run.world.sleep(step.afterMs);
    if (step.isAlone) await Promise.all(faults).then(() => settle(run, PATIENCE_MS * 3));
    if (step.user === undefined) faults.push(playStep(run, step));
    else await playStep(run, step);
  }
  const playing = steps.map(async (step) => {
    await run.world.sleep(step.atMs);
    if (!step.isAlone && step.afterMs === undefined) return playStep(run, step);
    queue = queue.then(() => playInTurn(step));
    return queue;
  });
  await Promise.all(playing);
  await Promise.all(faults);
  await Promise.all(run.background);
}

async function playStep(run: Run, step: Step): Promise<void> {
  const { id, what, user, forMs, repeats, choices, killsSteward, isPatient = false } = step;
  const { journal } = run;
  const dice = run.dice.of(repeats ?? id, choices);
  if (user === undefined) {
    if (!(await injectFault(run, what, dice, forMs))) journal.markIdle(id);
    return;
  }
  const first = dice.among('via', run.members, String) ?? 'h1';
  const others = repeats === undefined ? [] : run.members.filter((host) => host !== first);
  const client = run.client(user, dice.among('via', others, String) ?? first);
  const result = await attempt(run, { what, client, dice, name: `r${id}`, isPatient, depth: 0 });
  const miss = whyMissed(result);
  journal.count(`step ${what}`);
  journal.count(miss === undefined ? `hit ${what}` : `miss ${what} ${miss}`);
  if (result === undefined || isRefused(result.reply)) return journal.markIdle(id);
  if (!killsSteward) return;
  // Some responses do not name the operation that the request has started.
  const named = result.reply.body as Operation | undefined;
  const [operation] =
    named?.steward === undefined ? await client.list('listOperations', { query: { state: 'running' } }) : [named];
  if (operation !== undefined) await killSteward(run, dice, operation);
}

/** Returns undefined if a step was accepted and has changed something. */
function whyMissed(result: Result | undefined): string | undefined {
  if (result === undefined) return 'nothing to act on';
  const { reply, hasChanged } = result;
  if (!isAccepted(reply)) return codesOf(reply.problem).at(-1) ?? 'no response';
  return hasChanged ? undefined : 'no change';
}

/** Sends a request. A patient user first creates what it needs, and tries again after a refusal. */
async function attempt(run: Run, first: Task): Promise<Result | undefined> {
  let task = first;
  let result: Result | undefined;
  for (let count = 1; count <= ATTEMPTS_MAX; count++) {
    const chosen = await (count === 1 ? chooseFirst(run, task) : chooseOrAskAdmin(run, task));
    const { intent, client, settledAt } = chosen;
    if (intent === undefined) break;
    const changes = run.world.catalogChanges;
    const reply = await perform(run, client, intent, settledAt, task.dice.chance('approves', count === 1 ? 0.7 : 1));
    // A commit changes the repository at once, and the mesh later.
    const hasChanged = intent.route === undefined || changes === undefined || changes !== run.world.catalogChanges;
    result = { intent, reply, hasChanged };
    if (!task.isPatient || isAccepted(reply)) break;
    task = { ...(await afterRefusal(run, { ...task, client }, result, count)), name: `${first.name}.${count + 1}` };
  }
  return result;
}

/** Uses another member, asks an admin, waits for the operation that is in the way, removes the cause, or chooses something else. */
async function afterRefusal(run: Run, task: Task, { intent: { stack }, reply }: Result, count: number): Promise<Task> {
  const { client } = task;
  if (reply.status === 0) return { ...task, client: run.client(client.user, run.admin().host) };
  if (client.user !== 'admin' && [403, 404].includes(reply.status))
    return { ...task, client: run.client(strongerThan(client.user, count), client.host) };
  const codes = codesOf(reply.problem);
  const isBusy = reply.problem?.code === 'in-progress' || codes.some((code) => code.endsWith('.busy'));
  const remedy = isBusy || task.depth >= DEPTH_MAX ? undefined : remedyFor(codes, run.layout);
  if (!isBusy && remedy === undefined) return { ...task, dice: task.dice.again() };
  const removed =
    remedy && (await prepare(run, task, { ...remedy, choices: { ...remedy.choices, ...(stack && { stack }) } }));
  await waitForOperations(run, client, remedy ? removed?.intent.stack : stack);
  return task;
}

/** Ann is the admin of both teams. */
const strongerThan = (user: UserName, count: number): UserName => (user !== 'ann' && count === 1 ? 'ann' : 'admin');

async function choose(run: Run, { what, client, dice, name }: Task): Promise<Choice> {
  const action = actions[what];
  if (action === undefined) throw new Error(`there is no action named "${what}"`);
  const settledAt = run.mesh.isSettled ? run.mesh.epoch : undefined;
  return { client, settledAt, intent: await action.choose(new Turn(run, client, dice, name)) };
}

const asAdmin = (run: Run, task: Task): Task => ({ ...task, client: run.client('admin', task.client.host) });

/** A user who sees nothing to act on asks a mesh admin to take the step. */
async function chooseOrAskAdmin(run: Run, task: Task): Promise<Choice> {
  const chosen = await choose(run, task);
  return chosen.intent || task.client.user === 'admin' ? chosen : choose(run, asAdmin(run, task));
}

/** Chooses the first request of a task. If there is nothing to act on, a patient user creates it, and looks again until it is there. */
async function chooseFirst(run: Run, task: Task): Promise<Choice> {
  const { what, client, dice, name, isPatient, depth } = task;
  if (!isPatient) return choose(run, task);
  const trespasses = dice.chance('trespasses', TRESPASS_SHARE);
  let chosen = await (trespasses ? choose(run, asAdmin(run, task)) : chooseOrAskAdmin(run, task));
  // The mesh admin's dry run says nothing about the user's request.
  if (chosen.intent && trespasses) return { ...chosen, client, settledAt: undefined };
  const steps = chosen.intent || depth >= DEPTH_MAX ? [] : preparationsOf(what, run.layout);
  for (const [index, step] of steps.entries()) await prepare(run, { ...task, name: `${name}-${index}` }, step);
  for (let waitedMs = 0; steps.length > 0 && !chosen.intent && waitedMs <= PATIENCE_MS; waitedMs += LOOK_MS) {
    if (waitedMs > 0) await run.world.sleep(LOOK_MS);
    // A preparation can cut the power of the user's member.
    const host = run.faulty.has(client.host) ? run.admin().host : client.host;
    chosen = await chooseOrAskAdmin(run, { ...task, client: run.client(client.user, host) });
  }
  return chosen;
}

async function prepare(
  run: Run,
  task: Task,
  { what, choices, gapMs = 0, forMs }: Preparation,
): Promise<Result | undefined> {
  const name = `${task.name}p`;
  const dice = task.dice.of(name, { ...WORKS, ...choices });
  if (!(what in actions)) return void run.background.push(injectFault(run, what, dice, forMs));
  const result = await attempt(run, { ...task, what, dice, name, depth: task.depth + 1 });
  if (gapMs > 0) await run.world.sleep(gapMs);
  return result;
}

/** Waits for the operations of a stack, and lets those go on that have waited for a user for some time. */
async function waitForOperations(run: Run, client: Client, stack: string | undefined): Promise<void> {
  for (let waitedMs = 0; waitedMs < PATIENCE_MS; waitedMs += LOOK_MS) {
    await run.world.sleep(LOOK_MS);
    const running = await client.list('listOperations', { query: { stack, state: 'running' } });
    if (running.length === 0) return;
    if (waitedMs >= PATIENCE_MS / 4) for (const operation of running) await answer(run, operation);
  }
}
