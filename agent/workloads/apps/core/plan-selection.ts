import { fullName, parseImageReference } from '../../../../protocol/images/image-reference.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { BulkAction, SelectedApp } from '../../../../protocol/schemas/workloads/app-selection.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { earlierVersion } from './rollouts.ts';

/** An app whose labels match, with its deployment in the requested cluster, or else in another one. */
export interface Match {
  readonly app: App;
  readonly deployment: Deployment;
  readonly version: Version;
  readonly versions: readonly Version[];
  /** The deployment's latest operation, while it is kept. */
  readonly operation: Pick<Operation, 'kind' | 'state'> | undefined;
}

interface Request {
  readonly action: BulkAction;
  readonly cluster: string;
  readonly image?: string;
  readonly tag?: string;
}

type Change = Pick<SelectedApp, 'toImage' | 'toVersion' | 'skipped'>;

const skip = (why: Message): Change => ({ skipped: toDetail(why, 1_024) });
const repositoryOf = (image: string): string => parseImageReference(image)?.name ?? image;

/** Decides what an action does to each of the apps that a selector matches. */
export function planSelection(matches: readonly Match[], request: Request): SelectedApp[] {
  const { action, cluster } = request;
  const isMixed = new Set(matches.map(({ version }) => fullName(repositoryOf(version.spec.image)))).size > 1;
  const [latest] = matches
    .flatMap(({ deployment }) => (deployment.cluster === cluster && deployment.bulkUpgrade) || [])
    .sort((a, b) => compareText(b.at, a.at));
  const changeOf = (match: Match): Change => {
    const { app, deployment } = match;
    if (deployment.cluster !== cluster) return skip(msg('selection.other-cluster', { cluster }));
    if (app.mode === 'job' || app.mode === 'cron') return skip(msg('selection.job'));
    if (action === 'rollback') return rollbackOf(match, latest);
    return action === 'upgrade' ? upgradeOf(match, request, isMixed) : {};
  };
  return matches.map((match) => {
    const { app, version } = match;
    return { stack: app.stack, app: app.name, version: version.number, image: version.spec.image, ...changeOf(match) };
  });
}

/** Among apps of several repositories, an image goes only to those of its own: a database must not get the web server's image. */
function upgradeOf({ version }: Match, { image, tag }: Request, isMixed: boolean): Change {
  const repository = repositoryOf(version.spec.image);
  if (tag !== undefined) return { toImage: `${repository}:${tag}` };
  if (image === undefined) return {};
  const isOther = isMixed && fullName(repository) !== fullName(repositoryOf(image));
  return isOther ? skip(msg('selection.other-repository')) : { toImage: image };
}

/** An app that the latest upgrade did not reach is already where the others return to. Rolling it back would go one version too far. */
function rollbackOf(match: Match, latest: Deployment['bulkUpgrade']): Change {
  const { deployment, version, versions, operation } = match;
  const { bulkUpgrade, rollout } = deployment;
  if (operation?.kind === 'rollback') return skip(msg('selection.rolled-back'));
  if (rollout?.reverting || (operation?.kind === 'upgrade' && !['running', 'succeeded'].includes(operation.state)))
    return skip(msg('selection.reverted'));
  const isOfLatest = bulkUpgrade?.id === latest?.id && bulkUpgrade?.specHash === version.specHash;
  const original = versions.findLast(
    ({ specHash, restartOf }) => specHash === version.specHash && restartOf === undefined,
  );
  if (latest !== undefined && !isOfLatest && (original?.createdAt ?? '') <= latest.at)
    return skip(msg('selection.not-upgraded'));
  const to = versions.find(({ number }) => number === earlierVersion(deployment));
  return to ? { toVersion: to.number, toImage: to.spec.image } : skip(msg('selection.no-earlier-version'));
}
