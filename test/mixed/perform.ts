import type { Intent } from './actions/action.ts';
import { checkDryRun, watchUnlistedChanges } from './checks/dry-runs.ts';
import { type Client, isAccepted, isRefused, kindOf, type Reply } from './client.ts';
import type { Run } from './run.ts';

/**
 * Does what a user intends, and checks the result against the dry run and against the other hosts.
 *
 * @param settledAt the epoch of the mesh if it was settled when the user began to look at it
 */
export async function perform(run: Run, client: Client, intent: Intent, settledAt?: number): Promise<Reply> {
  const { mesh } = run;
  const unlisted = settledAt === mesh.epoch && intent.dryRun?.apps && (await watchUnlistedChanges(run, intent.dryRun));
  const wasSettled = settledAt === mesh.epoch && mesh.isSettled;
  const epoch = mesh.epoch + 1;
  const reply = await send(run, client, intent);
  if (wasSettled && mesh.epoch === epoch) {
    if (intent.dryRun !== undefined) checkDryRun(run, intent, reply);
    if (isRefused(reply) && intent.route !== undefined) await askOtherHosts(run, client, intent, reply);
    if (isAccepted(reply) && unlisted) void unlisted(intent, reply);
  }
  return reply;
}

async function send(run: Run, client: Client, intent: Intent): Promise<Reply> {
  const { world, mesh, permits, journal } = run;
  const keepsUntilMs = intent.restoresTo === undefined ? 0 : Date.parse(intent.restoresTo);
  const given = [
    ...(intent.stops ?? []).map((scope) => permits.open('stop', scope, world.nowMs(), intent.takesMs)),
    ...(intent.discards ?? []).map((scope) =>
      permits.open('discard', scope, world.nowMs(), intent.takesMs, keepsUntilMs),
    ),
  ];
  const ended = mesh.beginWrite();
  const note = intent.note === undefined ? '' : ` (${intent.note})`;
  const addResult = journal.say(`${intent.command}  # ${client.user} on ${client.host}${note}`);
  const reply = await intent.send(client);
  ended(isRefused(reply));
  addResult(isAccepted(reply) ? '' : `: ${reply.status || 'no response'} ${reply.problem?.detail ?? ''}`);
  if (isRefused(reply)) for (const permit of given) permits.withdraw(permit);
  return reply;
}

/** Checks that every other member refuses the same request in the same way. */
async function askOtherHosts(run: Run, first: Client, intent: Intent, refusal: Reply): Promise<void> {
  const { mesh, journal } = run;
  const describe = ({ status, problem }: Reply) => (problem === undefined ? String(status) : kindOf(problem));
  for (const host of run.members) {
    if (host === first.host) continue;
    const epoch = mesh.epoch + 1;
    const reply = await send(run, run.client(first.user, host), intent);
    if (mesh.epoch !== epoch) return;
    journal.count('refusal compared between hosts');
    if (describe(reply) === describe(refusal)) continue;
    const results = [describe(refusal), describe(reply)];
    journal.fail(
      'same on every host',
      `${intent.route} ${results.toSorted().join(' or ')}`,
      `${intent.command} gets ${results[0]} from ${first.host}, and ${results[1]} from ${host}`,
    );
    return;
  }
}
