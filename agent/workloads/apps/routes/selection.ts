import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { TAG_PATTERN } from '../../../../protocol/images/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { BulkAction, SelectedApp } from '../../../../protocol/schemas/workloads/app-selection.ts';
import { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { parseSelector } from '../../../../protocol/workloads/label-selector.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../../foundation/http/permission.ts';
import type { AppsPlatform } from '../api.ts';
import { type Match, planSelection } from '../core/plan-selection.ts';

export const Selector = Type.String({
  maxLength: 1_024,
  description: 'Rules for the labels of the deployed version, as in kubectl: `tier=web,env in (a,b),!legacy`.',
});

/** Returns the apps whose deployed version has the selected labels. @throws ShoalError invalid-request */
export function matchApps(
  platform: AppsPlatform,
  apps: readonly App[],
  selector: string,
  cluster = 'default',
): Omit<Match, 'operation'>[] {
  const isSelected = parseSelector(selector);
  if (isSelected === undefined) throw new ShoalError('invalid-request', msg('selection.invalid', { selector }));
  return apps.flatMap((app) => {
    const deployment = app.deployments.find((each) => each.cluster === cluster) ?? app.deployments[0];
    if (app.state !== 'active' || deployment === undefined) return [];
    const versions = platform.versions(app.stack, app.name);
    const version = versions.find(({ number }) => number === deployment.version);
    return version && isSelected(version.spec.labels ?? {}) ? { app, deployment, version, versions } : [];
  });
}

export const selectionRoutes = defineRoutes<AppsPlatform>('rollouts', (api, { platform }) => {
  api.list('/v1/app-selection', {
    id: 'selectApps',
    needs: ['read', 'app'],
    summary: 'Plan an action on many apps',
    description:
      'Lists the apps that a selector matches, and what the action would do to each. To perform it, call `deploy` (with one ' +
      '`bulkUpgradeId` for all), `restartApp` or `rollBack` for each app that is not skipped. An upgrade takes `image`, or a ' +
      "`tag` for each app's own repository.",
    query: {
      selector: Selector,
      action: BulkAction,
      stack: Type.Optional(Name),
      cluster: Type.Optional(Name),
      image: Type.Optional(VersionSpec.properties.image),
      tag: Type.Optional(Type.String({ pattern: TAG_PATTERN })),
    },
    item: SelectedApp,
    handle(request) {
      const { selector, stack, cluster = 'default', image, tag } = request.query;
      if (image !== undefined && tag !== undefined)
        throw new ShoalError('invalid-request', msg('selection.image-or-tag'));
      const apps = inReadableStacks(
        request,
        platform.apps(stack).map(({ item }) => item),
      );
      const matches = matchApps(platform, apps, selector, cluster).map((match) => ({
        ...match,
        operation: platform.operation(match.deployment.operationId),
      }));
      return planSelection(matches, { ...request.query, cluster });
    },
    keyOf: (each) => `${each.stack}/${each.app}`,
  });
});
