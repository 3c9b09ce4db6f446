import { unapprovedNeedsOf } from '../../protocol/foundation/approvals.ts';
import type { Intent } from './actions/action.ts';
import { checkDryRun } from './checks/dry-runs.ts';
import { type Client, isAccepted, isRefused, kindOf, type Reply } from './client.ts';
import type { PermitKind } from './permits.ts';
import type { Run } from './run.ts';

/**
 * Does what a user intends, and checks the result against the dry run and against the other hosts.
 *
 * @param settledAt the epoch of the mesh if it was settled when the user began to look at it
 * @param isApproving whether a mesh admin who is asked for approvals gives them
 */
export async function perform(
  run: Run,
  client: Client,
  intent: Intent,
  settledAt?: number,
  isApproving = true,
): Promise<Reply> {
  const { mesh, journal } = run;
  const wasSettled = settledAt === mesh.epoch;
  const reply = await performOnce(run, client, intent, settledAt);
  const needs = reply.problem ? unapprovedNeedsOf(reply.problem).map(({ need }) => need) : [];
  if (needs.length > 0) journal.count('approval asked for');
  if (needs.length === 0 || !isApproving) return reply;
  const note = `approves ${needs.join(' ')}`;
  if (intent.note?.includes(note)) {
    journal.fail(
      'no defect',
      `${intent.route} asks again for an approval`,
      `${intent.command}: ${reply.problem?.detail}`,
    );
    return reply;
  }
  const { stack, team } = reply.problem?.codedDetail?.params ?? {};
  const approvals = needs.map((need) => ({ need, stack: String(stack), team: String(team) }));
  const approved = {
    ...intent,
    note: intent.note === undefined ? note : `${intent.note}, ${note}`,
    send: (sender: Client) => intent.send(sender.approving(approvals)),
  };
  return perform(run, client, approved, wasSettled && mesh.isSettled ? mesh.epoch : undefined);
}

async function performOnce(run: Run, client: Client, intent: Intent, settledAt: number | undefined): Promise<Reply> {
  const { mesh } = run;
  const wasSettled = settledAt === mesh.epoch && mesh.isSettled;
  const epoch = mesh.epoch + 1;
  const planned = wasSettled ? intent.dryRun?.downtime : undefined;
  const reply = await send(run, client, planned ? { ...intent, downtime: planned } : intent);
  if (wasSettled && mesh.epoch === epoch) {
    if (intent.dryRun !== undefined) void checkDryRun(run, intent, reply);
    if (isRefused(reply) && intent.route !== undefined) await askOtherHosts(run, client, intent, reply);
  }
  return reply;
}

async function send(run: Run, client: Client, intent: Intent): Promise<Reply> {
  const { world, mesh, permits, journal, rights } = run;
  const keepsUntilMs = intent.restoresTo === undefined ? 0 : Date.parse(intent.restoresTo);
  const open = (kind: PermitKind, scopes: readonly string[] = []) =>
    scopes.map((scope) => permits.open(kind, scope, world.nowMs(), intent.takesMs, keepsUntilMs));
  const given = [
    ...open('stop', intent.stops),
    ...open('downtime', intent.downtime ?? intent.stops),
    ...open('unavailable', intent.unavailable),
    ...open('discard', intent.discards),
  ];
  const ended = mesh.beginWrite();
  const note = intent.note === undefined ? '' : ` (${intent.note})`;
  const addResult = journal.say(`${intent.command}  # ${client.user} on ${client.host}${note}`);
  const sending = intent.send(client);
  for (const scope of intent.starts ?? []) rights.noteStart(scope, intent.route ?? '', sending);
  const reply = await sending;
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
