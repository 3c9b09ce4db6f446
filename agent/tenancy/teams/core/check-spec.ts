import { extrasWithPointers } from '../../../../protocol/extra-containers.ts';
import { GPU_VARIABLE, hasGpuVariable, privilegeOfBind, privilegeOfDevice } from '../../../../protocol/host-grants.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { Privilege } from '../../../../protocol/team-values.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { type CatalogView, type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';
import { copyRecords, volumeRecords } from '../../../storage/volumes/records.ts';
import { SHOAL_PORTS } from '../../../traffic/ingress/core/route-validation.ts';
import { labelled } from '../../../traffic/network/core/networks.ts';
import { networkRecords } from '../../../traffic/network/records.ts';
import { hostAccessFields } from '../../../workloads/apps/core/capabilities.ts';
import { FIRST_UNPRIVILEGED_PORT, refuseUngranted } from './grants.ts';

/** Whose spec it is and where it will run. A version that is only stored has no cluster. */
interface SpecTarget {
  readonly team: string;
  readonly stack: string;
  readonly cluster?: string | undefined;
}

const pointersWhere = <T>(
  items: readonly T[] | undefined,
  pointer: string,
  isSelected: (item: T) => boolean,
): string[] => (items ?? []).flatMap((item, index) => (isSelected(item) ? `${pointer}/${index}` : []));

/** A field of a spec, and the narrowest privilege that allows it. */
interface Need {
  readonly privilege: Privilege;
  readonly pointer: string;
}

const needing = (privilege: Privilege, pointers: readonly string[]): Need[] =>
  pointers.map((pointer) => ({ privilege, pointer }));

const containersOf = (spec: VersionSpec) => [{ extra: spec, pointer: '/spec' }, ...extrasWithPointers(spec)];

/** Returns the fields that request GPUs through NVIDIA's variable. */
export const gpuVariablesOf = (spec: VersionSpec): string[] =>
  containersOf(spec).flatMap(({ extra, pointer }) => (hasGpuVariable(extra) ? `${pointer}/env/${GPU_VARIABLE}` : []));

/** Returns the fields that mount an adopted Docker volume. */
export const adoptedVolumesOf = (view: CatalogView, spec: VersionSpec, stack: string): string[] =>
  containersOf(spec).flatMap(({ extra, pointer }) =>
    pointersWhere(extra.volumes, `${pointer}/volumes`, ({ name }) =>
      view.list(copyRecords.prefix(stack, name)).some(({ value }) => value.isAdopted && !value.isFromHost),
    ),
  );

/** Lists the fields of a spec that need a grant. */
export function needsOfSpec(view: CatalogView, spec: VersionSpec, stack: string): Need[] {
  const containers = containersOf(spec);
  const narrow = containers.flatMap(({ extra: { binds = [], devices = [], gpus, runtime }, pointer }) => [
    ...binds.map((bind, at) => ({ privilege: privilegeOfBind(bind), pointer: `${pointer}/binds/${at}` })),
    ...devices.map((device, at) => ({ privilege: privilegeOfDevice(device), pointer: `${pointer}/devices/${at}` })),
    ...needing('gpus', gpus === undefined ? [] : [`${pointer}/gpus`]),
    ...needing('gpus', runtime === 'nvidia' ? [`${pointer}/runtime`] : []),
  ]);
  const hostAccess = containers.flatMap(({ extra, pointer }) =>
    hostAccessFields(extra).map((field) => `${pointer}/${field}`),
  );
  const lowPorts = pointersWhere(
    spec.ports,
    '/spec/ports',
    ({ host }) => host !== undefined && (host < FIRST_UNPRIVILEGED_PORT || SHOAL_PORTS.includes(host)),
  );
  const macvlans = pointersWhere(spec.networks, '/spec/networks', ({ name }) => isMacvlan(view, name));
  const mounting = (fieldOf: (volume: VolumeRecord | undefined) => unknown) =>
    containers.flatMap(({ extra, pointer }) =>
      pointersWhere(
        extra.volumes,
        `${pointer}/volumes`,
        ({ name }) => fieldOf(view.get(volumeRecords.key(stack, name))) !== undefined,
      ),
    );
  return [
    ...needing('host-access', hostAccess),
    ...narrow,
    ...needing('low-ports', lowPorts),
    ...needing('macvlan', macvlans),
    ...needing('critical', spec.priority === 'critical' ? ['/spec/priority'] : []),
    ...needing(
      'nfs',
      mounting((volume) => volume?.nfs),
    ),
    ...needing(
      'driver-options',
      mounting((volume) => volume?.plugin?.encryptedOptions),
    ),
  ];
}

/** Refuses a spec that needs a grant which the team lacks. */
export function refuseNeeds(view: CatalogView, spec: VersionSpec, target: SpecTarget): Refused | undefined {
  for (const [privilege, needs] of Map.groupBy(needsOfSpec(view, spec, target.stack), (need) => need.privilege)) {
    const pointers = needs.map(({ pointer }) => pointer);
    const refused = refuseUngranted(view, target, privilege, pointers);
    if (refused !== undefined) return refused;
  }
  return undefined;
}

/** Refuses a spec that names another team's network or app, or that needs a grant which the team lacks. */
export function refuseSpec(view: CatalogView, spec: VersionSpec, target: SpecTarget): Refused | undefined {
  return refuseForeignNames(view, spec, target) ?? refuseNeeds(view, spec, target);
}

export const isMacvlan = (view: CatalogView, name: string): boolean =>
  view.get(networkRecords.key(name))?.macvlan !== undefined;

/** Another team's network gets the same error as one that does not exist. */
export function refuseForeignNames(
  view: CatalogView,
  { networks = [], affinity = [] }: VersionSpec,
  { team, stack }: SpecTarget,
): Refused | undefined {
  const fieldErrors = [
    ...networks.flatMap(({ name }, index) => {
      const owner = ownerOf(view, 'network', name);
      // An interface can have only one macvlan network, so teams with the grant share those of the mesh admins.
      if (name === 'default' || owner === team || (owner === undefined && isMacvlan(view, name))) return [];
      return { pointer: `/spec/networks/${index}/name`, detail: msg('network.field-unknown', { name }) };
    }),
    ...affinity.flatMap(({ app }, index) => {
      const other = app.includes('/') ? app.slice(0, app.indexOf('/')) : stack;
      if (other === stack || ownerOf(view, 'stack', other) === team) return [];
      return {
        pointer: `/spec/affinity/${index}/app`,
        detail: msg('teams.field-foreign-stack', { stack: other, team }),
      };
    }),
  ];
  if (fieldErrors.length === 0) return undefined;
  return refuse('invalid-request', msg('apps.invalid-spec', { errors: labelled(fieldErrors) }), fieldErrors);
}
