import { WORKER_LABEL } from '../../../../protocol/foundation/worker-labels.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { StackApp, StackDocument, StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { SLEEP_AFTER_MS } from '../../../../protocol/stacks/sleep.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { staysOnMembers } from '../../../foundation/hosts/core/worker-rules.ts';
import { liveRoutes } from '../../../traffic/ingress/core/live-routes.ts';
import { readIngressSettings } from '../../../traffic/ingress/core/route-table.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';
import { notice } from './draft.ts';
import { inventoryIdOf, wantedRoutes } from './plan-routes.ts';
import { previewNetworkOf, previewVariablesOf } from './preview-names.ts';
import { previewRoutes } from './preview-routes.ts';

/** Gives a preview or a fork its own networks and volumes in place of shared ones. */
export function ownObjectsOf(
  { networks = [], volumes = [] }: StackDocument,
  stack: string,
  code: 'previews.own-copy' | 'forks.own-copy',
) {
  const shared = [
    ...networks.filter(({ external, macvlan }) => external || macvlan),
    ...volumes.filter(({ external, nfs, plugin }) => external || nfs || plugin),
  ];
  return {
    networks: networks.map(({ external: _, macvlan: __, ...network }) => ({
      ...network,
      name: previewNetworkOf(stack, network.name),
    })),
    volumes: volumes.map(
      ({
        external: _,
        nfs: __,
        plugin: ___,
        standbyIntervalMs: _ms,
        autoFailover: _auto,
        failoverDelayMs: _delay,
        ...volume
      }) => volume,
    ),
    notices: shared.map(({ name, at }) => notice('warning', msg(code, { name }), at)),
  };
}

/** Lowers the priority of a critical app in a preview or a fork, which must not displace production. */
export function withoutCritical(app: StackApp, notices: StackNotice[]): StackApp {
  const { priority, ...spec } = app.spec;
  if (priority !== 'critical') return app;
  notices.push(notice('note', msg('priorities.not-critical', { name: app.name }), app.at));
  return { ...app, spec };
}

/** Makes placement avoid workers, if they may get nothing of the stack. `mayRunOn` is what keeps it from them. */
export function avoidWorkers(view: CatalogView, stack: string, given: VersionSpec, cluster = 'default'): VersionSpec {
  if (!staysOnMembers(view, stack)) return given;
  const { allowWorkers: _, ...spec } = given;
  // Any other cluster may have workers.
  if (cluster === 'default') return spec;
  return { ...spec, constraints: [...(spec.constraints ?? []), { label: WORKER_LABEL, op: '!=', values: ['true'] }] };
}

/**
 * Adapts a document that was written for production to a preview. Any other stack's document is returned as it is.
 * This only makes ordinary files work: the guard of the `teams` module is what keeps a preview from production.
 *
 * @param appsOf returns the apps of a stack's current deploy
 */
export function adaptToPreview(
  view: CatalogView,
  stack: string,
  document: StackDocument,
  appsOf: (stack: string) => readonly StackApp[],
): { document: StackDocument; notices: StackNotice[] } {
  const origin = readStack(view, stack)?.preview;
  if (origin === undefined) return { document, notices: [] };
  const { parent, number } = origin;
  const settings = readIngressSettings(view);
  const { domain } = settings;
  if (domain === undefined) return { document, notices: [notice('error', msg('previews.no-domain'))] };
  const declared = appsOf(parent)
    .flatMap((app) => wantedRoutes(view, parent, app))
    .flatMap(({ first, at }) => (first && at ? inventoryIdOf(view, first) : []));
  const ofParent = liveRoutes(view, parent);
  const added = ofParent.filter(({ app, id }) => !declared.includes(`${app}/${id}`));
  const { routesOf, notices } = previewRoutes(document.apps, added, { stack, domain });
  if (ofParent.length === 0) notices.push(notice('warning', msg('previews.parent-has-no-route', { parent })));
  const lowered = document.apps.map((app) => withoutCritical(app, notices));
  // A preview deploys unattended, so a canary would never be promoted.
  const apps = lowered.map(({ canary: _, traffic: __, ports = [], ...app }): StackApp => {
    const { ports: onHost = [], ...spec } = avoidWorkers(view, stack, app.spec, app.cluster);
    if (staysOnMembers(view, stack) && (app.spec.allowWorkers || (app.cluster ?? 'default') !== 'default'))
      notices.push(notice('warning', msg('previews.no-workers', { name: app.name }), app.at));
    if (ports.length + onHost.length > 0)
      notices.push(notice('note', msg('previews.ports-left-out', { name: app.name }), ports[0]?.at ?? app.at));
    const networks = spec.networks?.map((each) => ({ ...each, name: previewNetworkOf(stack, each.name) }));
    const env = { ...previewVariablesOf(stack, number, settings), ...spec.env };
    const routes = routesOf(app.name);
    const isSite = routes.length > 0 && (app.mode ?? 'replicated') === 'replicated' && !app.schedule;
    const sleep = isSite && { sleepAfterMs: SLEEP_AFTER_MS.ofPreviews };
    return { ...sleep, ...app, spec: { ...spec, env, ...(networks && { networks }) }, routes };
  });
  for (const { name, valueBase64, at } of document.secrets ?? [])
    if (valueBase64 === undefined && !liveSecret(view, stack, name) && liveSecret(view, parent, name))
      notices.push(notice('error', msg('previews.secret-missing', { name, parent }), at));
  const { notices: ofObjects, ...objects } = ownObjectsOf(document, stack, 'previews.own-copy');
  return { document: { ...document, ...objects, apps }, notices: [...notices, ...ofObjects] };
}
