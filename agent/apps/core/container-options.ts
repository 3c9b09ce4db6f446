import { optionFormats, optionNames } from '../../../protocol/container-options.ts';
import type { FieldError } from '../../../protocol/errors.ts';
import { extrasWithPointers } from '../../../protocol/extra-containers.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { VersionSpec } from '../../../protocol/schemas/version.ts';
import { may } from '../../access/core/access.ts';
import type { Actor } from '../../catalog/core/permission.ts';
import { type Refused, refuse } from '../../catalog/core/verdict.ts';
import { isCapability } from './capabilities.ts';

/** Checks the notation of a spec's container options. The pointers start at the command's `spec` field. */
export function validateContainerOptions(spec: VersionSpec): FieldError[] {
  return optionNames.flatMap((name) => {
    const format = optionFormats[name];
    if (!('pattern' in format)) return [];
    return [spec[name] ?? []].flat().flatMap((value, index) => {
      const pointer = format.kind === 'list' ? `/spec/${name}/${index}` : `/spec/${name}`;
      const shown = String(value).slice(0, 80);
      if ((name === 'capAdd' || name === 'capDrop') && !isCapability(String(value)))
        return { pointer, detail: msg('apps.field-unknown-capability', { value: shown }) };
      if (format.pattern.test(String(value))) return [];
      return { pointer, detail: msg('apps.field-option-syntax', { value: shown, syntax: format.syntax }) };
    });
  });
}

type HostAccessSpec = Omit<VersionSpec, 'files'>;

/** Returns the fields of a spec with which a container could take control of its host, or read other containers' data. */
function hostAccessFields(spec: HostAccessSpec): string[] {
  const { binds = [], capAdd = [], devices = [], securityOpt = [] } = spec;
  const used = {
    binds: binds.length > 0,
    capAdd: capAdd.length > 0,
    devices: devices.length > 0,
    gpus: spec.gpus !== undefined,
    ipc: spec.ipc === 'host',
    networkMode: spec.networkMode === 'host',
    pid: spec.pid !== undefined,
    privileged: spec.privileged === true,
    runtime: spec.runtime !== undefined,
    securityOpt: securityOpt.some((option) => !option.startsWith('no-new-privileges')),
  };
  return Object.entries(used).flatMap(([field, isUsed]) => (isUsed ? field : []));
}

/** Refuses a version that gives access to the host, unless the actor has the permission for it. */
export function refuseHostAccess(
  version: { readonly group: string; readonly app: string; readonly spec: HostAccessSpec },
  actor: Actor,
): Refused | undefined {
  const pointers = [{ extra: version.spec, pointer: '/spec' }, ...extrasWithPointers(version.spec)].flatMap(
    ({ extra, pointer }) => hostAccessFields(extra).map((field) => `${pointer}/${field}`),
  );
  if (pointers.length === 0) return undefined;
  const access = may(actor, 'container.host-access', { type: 'mesh' }, { get: () => undefined });
  if (access.ok) return undefined;
  const fieldErrors = pointers.map((pointer) => ({ pointer, detail: msg('apps.field-host-access') }));
  return refuse('forbidden', access.reason, fieldErrors);
}
