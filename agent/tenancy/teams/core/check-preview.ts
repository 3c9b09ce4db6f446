import type { FieldError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { AnyCommand } from '../../../foundation/catalog/core/command.ts';
import { type CatalogView, type Refused, refuse, refuseField } from '../../../foundation/catalog/core/verdict.ts';
import { isPreviewHost, isPreviewNetwork } from '../../../stacks/deploys/core/preview-names.ts';
import { nameOf, readRouteTable } from '../../../traffic/ingress/core/route-table.ts';
import { normalizeAddress } from '../../../traffic/ingress/core/route-validation.ts';
import { labelled } from '../../../traffic/network/core/networks.ts';
import { specOfCommand } from '../../../workloads/apps/core/command-spec.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { excessesOf } from './ceilings.ts';
import { gpuVariablesOf, needsOfSpec } from './check-spec.ts';

function faultsOf(view: CatalogView, spec: VersionSpec, stack: string): FieldError[] {
  const { ports = [], networks = [], affinity = [] } = spec;
  const excesses = excessesOf(spec, readStack(view, stack)?.defaultMemoryBytes);
  const needs = [
    ...needsOfSpec(view, spec, stack),
    ...gpuVariablesOf(spec).map((pointer) => ({ pointer, privilege: 'gpus' })),
    ...excesses.map(({ pointer }) => ({ pointer, privilege: 'kernel-tuning' })),
  ];
  const isOwnNetwork = (name: string) =>
    name === 'default' ||
    (isPreviewNetwork(stack, name) && ownerOf(view, 'network', name) === ownerOf(view, 'stack', stack));
  const outside = (pointer: string, name: string) => ({ pointer, detail: msg('previews.outside', { name }) });
  return [
    ...needs.map(({ pointer, privilege }) => ({ pointer, detail: msg('previews.no-grants', { privilege }) })),
    ...(ports.length > 0 ? [{ pointer: '/spec/ports', detail: msg('previews.no-ports') }] : []),
    ...networks.flatMap(({ name }, at) => (isOwnNetwork(name) ? [] : outside(`/spec/networks/${at}/name`, name))),
    ...affinity.flatMap(({ app }, at) =>
      app.includes('/') && !app.startsWith(`${stack}/`) ? outside(`/spec/affinity/${at}/app`, app) : [],
    ),
  ];
}

/** Checks a route under one of the names that a preview or a fork has without owning a domain. */
export function refuseOwnRoute(view: CatalogView, command: CommandOf<'route.put'>): Refused | undefined {
  const { stack, options } = command;
  const name = options?.policies?.map(({ forwardAuth }) => forwardAuth?.stack ?? stack).find((each) => each !== stack);
  if (name !== undefined) return refuseField('forbidden', '/options/policies', msg('previews.outside', { name }));
  const { protocol, host = '', internal } = normalizeAddress(command);
  if (protocol !== 'http') return refuseField('forbidden', '/protocol', msg('previews.no-ports'));
  if (internal) return undefined;
  const { all, settings } = readRouteTable(view);
  const { domain } = settings;
  if (domain === undefined) return refuse('conflict', msg('previews.no-domain'));
  if (command.default === true || !isPreviewHost(stack, domain, host))
    return refuseField('forbidden', '/host', msg('previews.own-names', { host: `${stack}.${domain}` }));
  const isTaken =
    ownerOf(view, 'domain', host) !== undefined ||
    all.some((route) => route.stack !== stack && nameOf(route, domain) === host);
  return isTaken ? refuseField('conflict', '/host', msg('teams.address-taken', { address: host })) : undefined;
}

/** Refuses a command in a preview that needs a grant, or that names something outside it. This also binds mesh admins. */
export function refuseInPreview(command: AnyCommand, view: CatalogView): Refused | undefined {
  switch (command.kind) {
    case 'version.create':
    case 'app.deploy':
    case 'app.rollback': {
      const spec = specOfCommand(command, view);
      const faults = spec ? faultsOf(view, spec, command.stack) : [];
      return faults[0] && refuse('forbidden', msg('apps.invalid-spec', { errors: labelled(faults) }), faults);
    }
    case 'route.put':
      return refuseOwnRoute(view, command);
    case 'volume.create':
      // Even without options, a plugin's storage would outlive the preview.
      if (command.plugin) return refuse('forbidden', msg('previews.outside', { name: command.plugin.driver }));
      if (command.nfs === undefined && command.adopt === undefined) return undefined;
      return refuse('forbidden', msg('previews.no-grants', { privilege: command.nfs ? 'nfs' : 'adopt-volumes' }));
    case 'git-stack.put':
      return command.pin ? undefined : refuse('conflict', msg('previews.managed-stack'));
    // This would remove the preview.
    case 'git-stack.delete':
      return refuse('conflict', msg('previews.managed-stack'));
    default:
      return undefined;
  }
}
