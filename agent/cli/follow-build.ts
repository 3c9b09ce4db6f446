import { setTimeout as sleep } from 'node:timers/promises';
import { exitCodes } from '../../protocol/errors.ts';
import type { Build } from '../../protocol/schemas/stacks/build.ts';
import { deploysOf, queueName } from '../../protocol/stacks/build-summary.ts';
import { CliError } from './cli-error.ts';
import type { Session } from './session.ts';
import { printableLine, printableLog } from './view/format.ts';
import { watchOperation } from './watch.ts';

const POLL_MS = 250;

type BuildName = Pick<Build, 'stack' | 'id'>;

export const buildParams = ({ stack, id }: BuildName) => ({ stack, build: id });

const reload = async (session: Session, build: BuildName) =>
  (await session.api()).call('getBuild', { params: buildParams(build) });

/** Yields the lines of a build's log. With `isFollowing`, it continues until the build ends, and explains any wait. */
export async function* buildLogLines(session: Session, build: BuildName, isFollowing: boolean): AsyncGenerator<string> {
  const api = await session.api();
  let after: string | undefined;
  let partial = '';
  let explained: string | undefined;
  for (;;) {
    const { text, next, isComplete } = await api.call('readBuildLog', { params: buildParams(build), query: { after } });
    const lines = (partial + text).split('\n');
    partial = lines.pop() ?? '';
    yield* lines;
    if (isComplete || !isFollowing) break;
    after = next;
    if (text !== '') continue;
    const { state, detail } = await reload(session, build);
    if (state === 'queued' && detail !== undefined && detail !== explained) session.info(printableLine(detail));
    explained = detail;
  }
  if (partial !== '') yield partial;
}

/** Shows a build's log as status messages, and returns the finished build. @throws CliError unless it succeeds */
export async function followBuild(session: Session, started: Build): Promise<Build> {
  for await (const line of buildLogLines(session, started, true)) session.info(printableLog(line, false));
  const build = await waitUntil(session, started, ({ finishedAt }) => finishedAt !== undefined);
  if (build.state === 'succeeded') return build;
  throw failure(build, `did not succeed: ${build.detail ?? build.state}`);
}

/** Watches each rollout of a finished build's image, until it ends or waits for a user. @throws CliError if one fails */
export async function followDeploy(session: Session, built: Build): Promise<Build> {
  const failures: CliError[] = [];
  const watched = new Set<string>();
  for (const { app } of deploysOf(built)) {
    await followApp(session, built, app, watched).catch((error: unknown) => {
      if (!(error instanceof CliError) || session.signal.aborted) throw error;
      failures.push(error);
    });
  }
  const last = failures.pop();
  for (const { message } of failures) session.info(printableLine(message));
  if (last !== undefined) throw last;
  return reload(session, built);
}

/** @param watched the operations that were shown already. The apps of a stack's source share one. */
async function followApp(session: Session, built: Build, app: string, watched: Set<string>): Promise<void> {
  const deployIn = (build: Build) => deploysOf(build).find((each) => each.app === app);
  const after = async (state: string) =>
    deployIn(await waitUntil(session, built, (build) => deployIn(build)?.state !== state));
  let deploy = await after('pending');
  if (deploy?.operationId !== undefined) {
    const isSilent = session.options.json || session.options.quiet || watched.has(deploy.operationId);
    watched.add(deploy.operationId);
    const { state } = await watchOperation(session, deploy.operationId, { untilHeld: 'now', isSilent });
    if (state === 'succeeded') deploy = await after('deploying');
  }
  if (deploy?.state === 'failed') throw failure(built, `was not deployed to ${app}: ${deploy.detail}`);
  if (deploy?.detail !== undefined)
    session.info(printableLine(`${deploy.state === 'skipped' ? 'not deployed to ' : ''}${app}: ${deploy.detail}`));
}

async function waitUntil(session: Session, known: Build, isDone: (build: Build) => boolean): Promise<Build> {
  for (;;) {
    const build = await reload(session, known);
    if (isDone(build)) return build;
    await sleep(POLL_MS, undefined, { signal: session.signal });
  }
}

const failure = (build: Build, outcome: string) =>
  new CliError(exitCodes.failed, `build #${build.number} of ${queueName(build)} ${outcome}`, {
    next: `shoal build show ${queueName(build)} ${build.number}`,
  });
