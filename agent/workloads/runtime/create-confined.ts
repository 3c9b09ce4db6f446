/**
 * Every container that is made from a user's spec or image is created here, so that none escapes its team's confinement: replicas,
 * their extra containers, jobs, release commands, and those that import or replay data. `container-creation.test.ts` keeps it so.
 */
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { ProgramSettings } from '../../../protocol/schemas/fleet/adoption.ts';
import type { Confinement } from '../../../protocol/schemas/workloads/confinement.ts';
import type { ResolvedSpec } from '../../../protocol/schemas/workloads/version.ts';
import {
  GPU_VARIABLE,
  hasGpuVariable,
  privilegeOfBind,
  withoutTrailingSlash,
} from '../../../protocol/tenancy/host-grants.ts';
import type { CreateContainer, Engine } from '../../foundation/docker/engine.ts';
import { withholdSettings } from './withhold-settings.ts';

/** Where a request comes from. */
export interface RequestOrigin {
  readonly confinement: Confinement;
  /** The variables that the user has set. The request also has those from secrets. */
  readonly env?: ResolvedSpec['env'];
  /** The settings of the container that this one replaces, if it belongs to an adopted app. */
  readonly adopted?: ProgramSettings | undefined;
  /** Gets the names of the labels and variables that did not reach Docker. */
  readonly onWithheld?: (names: readonly string[]) => void;
}

/** @throws ShoalError create-failed if the container needs more than its team may use */
export function requireAllowed({ refusal }: Confinement): void {
  if (refusal !== undefined) throw new ShoalError('create-failed', msg('grants.host-refused', refusal));
}

/** Creates a container within its confinement, and returns its engine id. @throws ShoalError create-failed, and those of the engine */
export async function createConfined(
  engine: Pick<Engine, 'create' | 'findImage'>,
  wanted: CreateContainer,
  origin: RequestOrigin,
  signal: AbortSignal,
): Promise<string> {
  requireAllowed(origin.confinement);
  const request = withinGrants(wanted, origin);
  if (origin.confinement.canSteerPrograms) return engine.create(request, signal);
  const image = await engine.findImage(request.image, signal);
  if (image === undefined)
    throw new ShoalError('image-not-found', msg('runtime.image-vanished', { reference: request.image }));
  const result = withholdSettings(request, image, origin.adopted);
  if (!result.ok) throw new ShoalError('create-failed', msg('grants.image-label', { label: result.label }));
  const engineId = await engine.create(result.request, signal);
  if (result.withheld.length > 0) origin.onWithheld?.(result.withheld);
  return engineId;
}

/** Mounts a confined container's granted paths safely, and overrides a request for GPUs by its image or a secret. */
function withinGrants(request: CreateContainer, { confinement: { confinedTo }, env = {} }: RequestOrigin) {
  if (confinedTo === undefined) return request;
  const { binds = [], gpus, runtime, privileged } = request.options ?? {};
  const { granted = [], others = [] } = Object.groupBy(binds, (bind) =>
    confinedTo.includes(privilegeOfBind(bind)) ? 'granted' : 'others',
  );
  const grantedPaths = granted.map((bind) => {
    const [source = '', target = ''] = bind.split(':');
    return { source: withoutTrailingSlash(source), target };
  });
  const hasGpus = gpus !== undefined || runtime !== undefined || privileged || hasGpuVariable({ env });
  return {
    ...request,
    ...(!hasGpus && { env: { ...request.env, [GPU_VARIABLE]: 'void' } }),
    ...(granted.length > 0 && { grantedPaths, options: { ...request.options, binds: others } }),
  };
}
