import { findMessage } from '../messages/find-message.ts';
import { formatMessage, type Message, msg, optionalMessage } from '../messages/message.ts';
import type { DeployRef } from '../schemas/foundation/deploy-ref.ts';
import type { Deploy } from '../schemas/stacks/deploy.ts';
import type { Version } from '../schemas/workloads/version.ts';

/** How long after a rollout, or after the deploy of a stack, a crash counts as its failure. */
export const PROBATION_MS = 60_000;

/** Returns the word that users get for the state of a deploy. The history stores one that a user has cancelled as `failed`, with that reason. */
export function deployResultOf(
  deploy: Pick<Deploy, 'state' | 'detail' | 'codedDetail'>,
): Deploy['state'] | 'cancelled' {
  const isCancelled = deploy.state === 'failed' && findMessage(optionalMessage(deploy), 'apps.cancelled') !== undefined;
  return isCancelled ? 'cancelled' : deploy.state;
}

/** Finds the deploy that made a version of an app. An app that was deleted and created again has used its numbers twice. */
export const deployOfVersion = <T extends Listed>(
  deploys: readonly T[],
  app: string,
  { number, createdAt }: Pick<Version, 'number' | 'createdAt'>,
): T | undefined =>
  deploys.findLast(
    ({ apps, finishedAt = createdAt }) =>
      finishedAt >= createdAt && apps?.some(({ name, version }) => name === app && version === number),
  );

type Listed = Pick<Deploy, 'number' | 'state' | 'apps' | 'createdAt' | 'finishedAt' | 'operationId'>;

/**
 * Says which deploy a version of an app stands for, in a stack whose source deploys that app.
 *
 * - It is the deploy that made the version.
 * - A version that a user made, for example with `shoal upgrade`, is a change to the deploy that the stack ran then.
 * - If the history no longer has that deploy, it is the oldest one that has kept the version.
 *
 * @param deploys oldest first
 */
export function deployBehind(
  deploys: readonly Listed[],
  app: string,
  version: Pick<Version, 'number' | 'createdAt'>,
): DeployRef | undefined {
  const maker = deployOfVersion(deploys, app, version);
  if (maker) return { number: maker.number };
  const { createdAt } = version;
  const before = deploys.findLast(
    ({ state, finishedAt = createdAt }) => state === 'succeeded' && finishedAt < createdAt,
  );
  const after = deploys.find(({ operationId, finishedAt = createdAt }) => operationId && finishedAt >= createdAt);
  const hasGap = after !== undefined && !deploys.some(({ number }) => number === after.number - 1);
  if (after && (before === undefined || hasGap || after.createdAt <= createdAt)) return { number: after.number };
  const changed = before ?? deploys.at(-1);
  return changed && { number: changed.number, isChanged: true };
}

/** Names a version for users: `deploy 7` if the source of its stack deploys the app, and otherwise `v3`. */
export function versionName(version: number, deploy?: DeployRef): Message {
  if (deploy === undefined) return msg('apps.version', { version });
  return msg(deploy.isChanged ? 'apps.version-of-changed-deploy' : 'apps.version-of-deploy', { number: deploy.number });
}

/** Returns the English text of `versionName`. */
export const versionText = (version: number, deploy?: DeployRef): string => formatMessage(versionName(version, deploy));

/** Lists the apps that a deploy changes: `web`, or `-web` for one that it removes. */
export const changedAppsOf = ({ apps = [] }: Deploy): string[] =>
  apps.map(({ name, version }) => (version === undefined ? `-${name}` : name));
