import { noticeOf } from '../../../../protocol/compose/notices.ts';
import { hasFiles } from '../../../../protocol/compose/source/stack-source.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Promotion } from '../../../../protocol/schemas/stacks/stack-source.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { deployStateOf, noDeploysOf } from '../../../workloads/apps/core/stacks.ts';
import { declaredDocumentOf } from '../core/change-set.ts';
import { notice } from '../core/draft.ts';
import { currentDeployOf } from '../core/history.ts';
import { containerImagesOf } from '../core/image-pins.ts';
import { runningOperationOf } from '../core/stacks.ts';
import type { StacksDeps } from '../deps.ts';
import { deployedVersion, keyedHash } from '../resolve-document.ts';
import { readChanges } from '../stored-changes.ts';
import { retainedDeploy } from '../stored-deploys.ts';

export type Origin = ReturnType<typeof readOrigin>;

const isRollingOut = ({ records }: StacksDeps, stack: string, app: string): boolean =>
  readApp(records, stack, app)?.deployments.some(
    ({ rollout, operationId }) => rollout && operationId && readOperation(records, operationId)?.state === 'running',
  ) === true;

/** Reads what a promotion takes. Without the number of a deploy, the images are those that run, because those were tested. */
export function readOrigin(deps: StacksDeps, { from, deploy: wanted, fingerprint: planned }: Promotion) {
  const stack = deployStateOf(deps.records, from);
  if (stack === undefined || stack.isRemoved) throw new ShoalError('not-found', noDeploysOf(deps.records, from));
  const isUnsettled =
    stack.isIncomplete ||
    runningOperationOf(deps.records, from) ||
    stack.inventory.apps.some((app) => isRollingOut(deps, from, app));
  if (wanted === undefined && isUnsettled) throw new ShoalError('conflict', msg('sources.origin-unsettled', { from }));
  const deploy = wanted === undefined ? currentDeployOf(deps.records, from) : retainedDeploy(deps, from, wanted);
  if (deploy === undefined) throw new ShoalError('not-found', msg('stacks.no-good-deploy', { stack: from }));
  const changes = readChanges(deps, from, deploy.operationId);
  const { source } = changes;
  const document = declaredDocumentOf(changes);
  if (source === undefined || !hasFiles(source)) throw new ShoalError('conflict', msg('sources.none', { stack: from }));

  const apps = document.apps.map(({ name, spec, images }) => {
    const recorded = containerImagesOf(name, { spec, ...images });
    const version = deploy.operationId === stack.retained.at(-1) ? deployedVersion(deps, from, name) : undefined;
    const live = version ? containerImagesOf(name, version) : recorded;
    return {
      name,
      images: wanted === undefined ? live : recorded,
      isChanged: canonicalJson(live) !== canonicalJson(recorded),
    };
  });
  const images = apps.flatMap((app) => app.images);
  const fingerprint = keyedHash(deps, [deploy.operationId, images]);
  if ((planned ?? fingerprint) !== fingerprint)
    throw new ShoalError('conflict', msg('stacks.changed', { stack: from }));
  const changed = apps.flatMap(({ name, isChanged }) => (isChanged ? name : []));
  const local = images.flatMap(({ image, digest }) => (digest ? [] : image));
  const notices = [
    notice('note', msg('sources.promoting', { from, number: deploy.number })),
    ...(deploy.state === 'failed' ? [notice('warning', msg('sources.promoting-failed', { from }))] : []),
    ...noticeOf('warning', changed, (names) =>
      msg(wanted ? 'sources.deploy-image' : 'sources.live-image', { names, from }),
    ),
    ...noticeOf('warning', [...new Set(local)], (names) => msg('sources.no-digest', { names })),
  ];
  return { source, document, images, notices, promotion: { from, fingerprint, ...(wanted && { deploy: wanted }) } };
}
