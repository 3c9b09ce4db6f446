import type { ForkLimit } from '../../../../protocol/data/fork-limits.ts';
import type { FieldError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import type { ExtraSpec, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { Privilege } from '../../../../protocol/tenancy/team-values.ts';
import { extrasWithPointers } from '../../../../protocol/workloads/extra-containers.ts';
import { type CatalogView, type Refused, refuse, refuseField } from '../../../foundation/catalog/core/verdict.ts';
import { isHarmlessBind } from '../../../stacks/deploys/core/fork-document.ts';
import { isPreviewNetwork } from '../../../stacks/deploys/core/preview-names.ts';
import { normalizeAddress } from '../../../traffic/ingress/core/route-validation.ts';
import { ingressSettingsRecord } from '../../../traffic/ingress/records.ts';
import { labelled } from '../../../traffic/network/core/networks.ts';
import { forkOf, hasForkLimit } from '../../../workloads/apps/core/stacks.ts';
import { refuseOwnRoute } from './check-preview.ts';
import type { Gain } from './gains.ts';
import { needsOfSpec, type Scope, scopeOfStack } from './needs.ts';
import { isNameOfCopy } from './route-needs.ts';

/** These privileges open no way to other containers or to their data. */
const WITHOUT_NETWORK: readonly Privilege[] = ['gpus', 'low-ports', 'critical', 'kernel-tuning'];

const breaking = (stack: string, limit: ForkLimit) => msg('forks.breaks-limit', { stack, limit });

/** Returns the fields with which the containers of a fork would get around one of its limits. */
export function pointersAround(view: CatalogView, spec: VersionSpec, stack: string, limit: ForkLimit): string[] {
  if (limit === 'cron') return [];
  const needs = needsOfSpec(scopeOfStack(view, stack), spec);
  if (limit === 'url')
    return [
      ...(spec.ports?.length ? ['/spec/ports'] : []),
      ...(spec.networkMode === 'host' ? ['/spec/networkMode'] : []),
      ...needs.flatMap(({ grant, pointer }) => (grant === 'macvlan' ? pointer : [])),
    ];
  const harmless = [{ extra: spec, pointer: '/spec' }, ...extrasWithPointers<ExtraSpec>(spec)].flatMap(
    ({ extra: { binds = [] }, pointer }) =>
      binds.flatMap((bind, at) => (isHarmlessBind(bind) ? `${pointer}/binds/${at}` : [])),
  );
  return [
    ...needs.flatMap(({ grant, pointer }) =>
      grant === undefined || WITHOUT_NETWORK.includes(grant) || harmless.includes(pointer) ? [] : pointer,
    ),
    ...(spec.networks ?? []).flatMap(({ name }, at) =>
      name === 'default' || isPreviewNetwork(stack, name) ? [] : `/spec/networks/${at}/name`,
    ),
  ];
}

/** Checks whether the proxy can keep a route to the members of a team. */
export function canRequireSignIn(route: Omit<RouteRequest, 'options'>): boolean {
  const { protocol, host, internal } = normalizeAddress(route);
  return protocol === 'http' && (internal === true || (host !== undefined && route.default !== true));
}

function faultsOf(view: CatalogView, spec: VersionSpec, stack: string): FieldError[] {
  const own = (forkOf(view, stack)?.limits ?? []).flatMap((limit) =>
    pointersAround(view, spec, stack, limit).map((pointer) => ({ pointer, detail: breaking(stack, limit) })),
  );
  // A network works in both directions, so no other stack may join one of a fork.
  const joined = (spec.networks ?? []).flatMap(({ name }, at) => {
    const prefix = name.slice(0, Math.max(0, name.lastIndexOf('--')));
    return prefix !== '' && prefix !== stack && hasForkLimit(view, prefix, 'network')
      ? { pointer: `/spec/networks/${at}/name`, detail: breaking(prefix, 'network') }
      : [];
  });
  return [...own, ...joined];
}

/** Refuses a gain that would get around a limit of a fork. This also binds mesh admins. */
export function refuseForForks(scope: Scope, gain: Gain): Refused | undefined {
  const { view, stack } = scope;
  switch (gain.is) {
    case 'version': {
      const faults = gain.cluster === undefined ? [] : faultsOf(view, gain.version.spec, stack);
      return faults[0] && refuse('forbidden', msg('apps.invalid-spec', { errors: labelled(faults) }), faults);
    }
    case 'route':
      if (forkOf(view, stack) === undefined) return undefined;
      if (hasForkLimit(view, stack, 'url') && !canRequireSignIn(gain.route))
        return refuseField('forbidden', '/host', breaking(stack, 'url'));
      return isNameOfCopy(scope, gain.route, view.get(ingressSettingsRecord.key())?.domain)
        ? refuseOwnRoute(scope, gain.route)
        : undefined;
    case 'volume':
    case 'docker-volume':
    case 'adopted-app':
      return hasForkLimit(view, stack, 'network') ? refuse('forbidden', breaking(stack, 'network')) : undefined;
  }
}
