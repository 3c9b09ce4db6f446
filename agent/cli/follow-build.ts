import { setTimeout as sleep } from 'node:timers/promises';
import { queueName } from '../../protocol/build-summary.ts';
import { exitCodes } from '../../protocol/errors.ts';
import type { Build } from '../../protocol/schemas/build.ts';
import { CliError } from './cli-error.ts';
import type { Session } from './session.ts';
import { printableLine, printableLog } from './view/format.ts';
import { watchOperation } from './watch.ts';

const POLL_MS = 250;

export const buildParams = ({ group, id }: Build) => ({ group, build: id });

const reload = async (session: Session, build: Build) =>
  (await session.api()).call('getBuild', { params: buildParams(build) });

/** Yields the lines of a build's log. With `isFollowing`, it continues until the build ends, and explains any wait. */
export async function* buildLogLines(session: Session, build: Build, isFollowing: boolean): AsyncGenerator<string> {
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

/** Watches the rollout of a finished build's image, until it ends or waits for a user. @throws CliError if it fails */
export async function followDeploy(session: Session, built: Build): Promise<Build> {
  let build = await waitUntil(session, built, ({ deploy }) => deploy?.state !== 'pending');
  if (build.deploy?.operationId !== undefined) {
    const isSilent = session.options.json || session.options.quiet;
    const { state } = await watchOperation(session, build.deploy.operationId, { untilHeld: 'now', isSilent });
    if (state === 'succeeded') build = await waitUntil(session, build, ({ deploy }) => deploy?.state !== 'deploying');
  }
  const { deploy } = build;
  if (deploy?.state === 'failed') throw failure(build, `was not deployed: ${deploy.detail}`);
  if (deploy?.state === 'skipped') session.info(printableLine(`not deployed: ${deploy.detail}`));
  return build;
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
