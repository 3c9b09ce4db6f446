import type { VersionSpec } from '../schemas/workloads/version.ts';
import { fromAllContainers } from './extra-containers.ts';

/** Lists the IDs in a value of the option `gpus`, or returns undefined for `all` or a count. */
export const devicesOf = (request: string): string[] | undefined => /^device=(.*)$/.exec(request)?.[1]?.split(',');

/** Returns how many GPUs a host must have. Device 2 is the third GPU, and a UUID or a MIG slice can be on any. */
export function gpusNeededFor(request: string): number {
  const devices = devicesOf(request);
  if (devices === undefined) return Number(request) || 1;
  return Math.max(1, ...devices.map((id) => (/^\d+(:|$)/.test(id) ? Number.parseInt(id, 10) + 1 : 1)));
}

/** Returns the option `gpus` of a replica: the largest among its containers, including sidecars. */
export function gpusOf(spec: VersionSpec): { readonly gpus?: string } {
  const requests = fromAllContainers(spec, ({ gpus }) => (gpus === undefined ? [] : [gpus]));
  const [gpus] = requests.sort((a, b) => gpusNeededFor(b) - gpusNeededFor(a));
  return gpus === undefined ? {} : { gpus };
}
