import type { FieldError } from '../../../../protocol/errors.ts';
import { extrasWithPointers } from '../../../../protocol/extra-containers.ts';
import type { ForkLimit } from '../../../../protocol/fork-limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import type { ExtraSpec, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { AnyCommand } from '../../../foundation/catalog/core/command.ts';
import { type CatalogView, type Refused, refuse, refuseField } from '../../../foundation/catalog/core/verdict.ts';
import { isHarmlessBind } from '../../../stacks/deploys/core/fork-document.ts';
import { isForkHost, isPreviewNetwork } from '../../../stacks/deploys/core/preview-names.ts';
import { normalizeAddress } from '../../../traffic/ingress/core/route-validation.ts';
import { ingressSettingsRecord } from '../../../traffic/ingress/records.ts';
import { labelled } from '../../../traffic/network/core/networks.ts';
import { specOfCommand } from '../../../workloads/apps/core/command-spec.ts';
import { forkOf, hasForkLimit } from '../../../workloads/apps/core/stacks.ts';
import { refuseOwnRoute } from './check-preview.ts';
import { needsOfSpec } from './check-spec.ts';

const breaking = (stack: string, limit: ForkLimit) => msg('forks.breaks-limit', { stack, limit });

/** Returns the fields with which the containers of a fork would get around one of its limits. */
export function pointersAround(view: CatalogView, spec: VersionSpec, stack: string, limit: ForkLimit): string[] {
  if (limit === 'cron') return [];
  if (limit === 'url')
    return [
      ...(spec.ports?.length ? ['/spec/ports'] : []),
      ...(spec.networkMode === 'host' ? ['/spec/networkMode'] : []),
      ...needsOfSpec(view, spec, stack).flatMap(({ privilege, pointer }) => (privilege === 'macvlan' ? pointer : [])),
    ];
  const harmless = [{ extra: spec, pointer: '/spec' }, ...extrasWithPointers<ExtraSpec>(spec)].flatMap(
    ({ extra: { binds = [] }, pointer }) =>
      binds.flatMap((bind, at) => (isHarmlessBind(bind) ? `${pointer}/binds/${at}` : [])),
  );
  return [
    ...needsOfSpec(view, spec, stack).flatMap(({ privilege, pointer }) =>
      ['gpus', 'low-ports', 'critical'].includes(privilege) || harmless.includes(pointer) ? [] : pointer,
    ),
    ...(spec.networks ?? []).flatMap(({ name }, at) =>
      name === 'default' || isPreviewNetwork(stack, name) ? [] : `/spec/networks/${at}/name`,
    ),
  ];
}

/** Checks whether the proxy can keep a route to the members of a team. */
export function canRequireSignIn(route: RouteRequest): boolean {
  const { protocol, host, internal } = normalizeAddress(route);
  return protocol === 'http' && (internal === true || (host !== undefined && route.default !== true));
}

/** Checks whether a route of a fork has one of the fork's own names. */
export const isOwnForkRoute = (view: CatalogView, command: CommandOf<'route.put'>): boolean =>
  forkOf(view, command.stack) !== undefined &&
  isForkHost(command.stack, view.get(ingressSettingsRecord.key())?.domain, normalizeAddress(command).host);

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

/** Refuses a command that would get around a limit of a fork. This also binds mesh admins. */
export function refuseForForks(command: AnyCommand, view: CatalogView): Refused | undefined {
  switch (command.kind) {
    case 'app.deploy':
    case 'app.rollback': {
      const spec = specOfCommand(command, view);
      const faults = spec ? faultsOf(view, spec, command.stack) : [];
      return faults[0] && refuse('forbidden', msg('apps.invalid-spec', { errors: labelled(faults) }), faults);
    }
    case 'route.put':
      if (hasForkLimit(view, command.stack, 'url') && !canRequireSignIn(command))
        return refuseField('forbidden', '/host', breaking(command.stack, 'url'));
      return isOwnForkRoute(view, command) ? refuseOwnRoute(view, command) : undefined;
    case 'volume.create':
      return (command.nfs ?? command.plugin ?? command.adopt) && hasForkLimit(view, command.stack, 'network')
        ? refuse('forbidden', breaking(command.stack, 'network'))
        : undefined;
    default:
      return undefined;
  }
}
