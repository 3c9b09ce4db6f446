import { setTimeout as sleep } from 'node:timers/promises';
import { exitCodes } from '../../../protocol/errors.ts';
import type { Deploy } from '../../../protocol/schemas/stacks/deploy.ts';
import type { Push } from '../../../protocol/schemas/stacks/git-stack.ts';
import type { GitStackPlan } from '../../../protocol/schemas/stacks/git-stack-requests.ts';
import { CliError } from '../cli-error.ts';
import { reconnecting } from '../client/reconnect.ts';
import { confirm } from '../flags/confirm.ts';
import type { StackDeployFlags } from '../flags/stack.ts';
import { buildLogLines } from '../follow-build.ts';
import type { Session } from '../session.ts';
import { printableLine, printableLog } from '../view/format.ts';
import { watchOperation } from '../watch.ts';
import { printPlanAside } from './confirm-plan.ts';

export type PushFlags = Pick<StackDeployFlags, 'yes' | 'confirm' | 'prune' | 'detach' | 'dryRun' | 'verbose'>;

const POLL_MS = 250;
/** How long to wait for the last lines of the build logs. After a failure, other builds may still run. */
const LOG_DRAIN_MS = 3_000;

/**
 * Shows the builds and the rollout of a push until it ends. Ctrl-C and --timeout leave it running.
 *
 * @param shown the plan that the user has seen
 * @throws CliError unless the push succeeds
 */
export async function followPush(
  session: Session,
  flags: PushFlags,
  name: string,
  started: Push,
  shown: GitStackPlan,
): Promise<void> {
  const next = `shoal stack show ${name}`;
  const title = `commit ${started.commit.slice(0, 7)}`;
  const release = session.io.onInterrupt(() => session.end());
  try {
    const { state, detail = state } = await watchPush(session, flags, name, started, shown);
    if (state !== 'succeeded')
      throw new CliError(
        state === 'failed' ? exitCodes.failed : exitCodes.conflict,
        `${title} was not deployed: ${detail}`,
        { next },
      );
  } catch (error) {
    if (!session.signal.aborted) throw error;
    const [exitCode, reason] = session.isTimedOut
      ? [exitCodes.timedOut, '--timeout expired']
      : [exitCodes.interrupted, 'stopped watching'];
    throw new CliError(exitCode, `${reason}; the deploy of ${title} continues`, { next });
  } finally {
    release();
  }
}

async function watchPush(
  session: Session,
  flags: PushFlags,
  name: string,
  started: Push,
  shown: GitStackPlan,
): Promise<Deploy> {
  // The builds of a push that has waited are over, so their logs are left out.
  const logs = new Map(
    started.builds.flatMap(({ buildId }) => (started.confirmedBy ? [[buildId, Promise.resolve()]] : [])),
  );
  let last: Deploy | undefined;
  for await (const push of reconnecting(() => pollPush(session, name, started.id), session.signal)) {
    const { state, operationId, finishedAt } = push;
    printUpdate(session, push, last);
    for (const build of push.builds) logs.set(build.buildId, logs.get(build.buildId) ?? printLog(session, name, build));
    if (state !== last?.state && state !== 'queued' && state !== 'building')
      await Promise.race([Promise.all(logs.values()), sleep(LOG_DRAIN_MS, undefined, { signal: session.signal })]);
    if (state === 'waiting') await confirmPush(session, flags, name, push, shown);
    if (operationId !== undefined && operationId !== last?.operationId) await watchOperation(session, operationId);
    if (finishedAt !== undefined) return push;
    last = push;
  }
  throw new CliError(exitCodes.unreachable, 'lost the updates of the push; it may still be deployed', {
    next: `shoal stack show ${name}`,
  });
}

/** Ends if the member does not know the push, which happens for a moment after a failover. */
async function* pollPush(session: Session, stack: string, id: string): AsyncGenerator<Deploy> {
  const api = await session.api();
  for (;;) {
    const params = { stack };
    const { push: latest } = await api.call('getGitStack', { params });
    const push =
      latest?.id === id ? latest : (await api.call('getStack', { params })).deploys?.find((each) => each.id === id);
    if (push === undefined) return;
    yield push;
    await sleep(POLL_MS, undefined, { signal: session.signal });
  }
}

function printUpdate(session: Session, push: Deploy, last: Deploy | undefined): void {
  const { state, detail } = push;
  if (session.options.json && JSON.stringify(push) !== JSON.stringify(last)) session.jsonLine(push);
  if ((state === 'queued' || state === 'building') && detail !== undefined && detail !== last?.detail)
    session.info(printableLine(detail));
}

/** Prints a build's log under the name of its service. Only the push decides the exit code, so a lost log is a warning. */
async function printLog(
  session: Session,
  stack: string,
  { buildId: id, services: [service = ''] }: Push['builds'][number],
): Promise<void> {
  if (session.options.json || session.options.quiet) return;
  const api = await session.api();
  const prefix = session.paint('dim', `${printableLine(service)} |`);
  try {
    // The push can reach this member before its build.
    while ((await api.find('getBuild', { params: { stack, build: id } })).item === undefined)
      await sleep(POLL_MS, undefined, { signal: session.signal });
    for await (const line of buildLogLines(session, { stack, id }, true))
      session.info(`${prefix} ${printableLog(line, false)}`);
  } catch {
    if (!session.signal.aborted)
      session.info(
        printableLine(`warning: lost the build log of ${service}; to read it: shoal build logs ${stack} ${id}`),
      );
  }
}

/** Asks the user to confirm a waiting push. Its plan is printed unless it is the one that was `shown`. @throws CliError */
export async function confirmPush(
  session: Session,
  flags: PushFlags,
  name: string,
  push: Deploy,
  shown: GitStackPlan,
): Promise<Push | undefined> {
  const api = await session.api();
  const request = { params: { stack: name, push: push.id }, isTransfer: true };
  const { plan, planDigest = '' } =
    shown.planDigest === push.planDigest ? shown : await api.call('getPushPlan', request);
  if (planDigest !== shown.planDigest) printPlanAside(session, plan);
  const reasons = (plan.risks ?? []).map(({ detail }) => `  ${printableLine(detail)}`);
  await confirm(
    session,
    flags,
    name,
    [`Commit ${push.commit?.slice(0, 7)} waits for your confirmation:`, ...reasons].join('\n'),
  );
  return (await api.call('confirmPush', { ...request, body: { planDigest } })).push;
}
