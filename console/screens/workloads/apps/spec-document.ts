import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { writeBytes, writeCores } from '../../../../protocol/units.ts';

export const MASK = '••••••••';

/** Converts a spec to the format of `shoal deploy -f`. Masked variables get invalid names, so that they cannot be deployed by mistake. */
export function specDocument({ sidecars, initContainers, ...main }: VersionSpec, isShown: boolean): object {
  const convert = ({
    image,
    memoryBytes,
    memoryReservationBytes,
    cpuMilli,
    cpuReservationMilli,
    env,
    ...rest
  }: VersionSpec | NonNullable<VersionSpec['sidecars']>[number]) => ({
    image,
    memory: memoryBytes && writeBytes(memoryBytes),
    memoryReservation: memoryReservationBytes && writeBytes(memoryReservationBytes),
    ...(cpuMilli ? { cpu: Number(writeCores(cpuMilli)) } : { cpuMilli }),
    cpuReservation: cpuReservationMilli && Number(writeCores(cpuReservationMilli)),
    env:
      isShown || env === undefined
        ? env
        : Object.fromEntries(Object.keys(env).map((name) => [`${name} (masked)`, MASK])),
    ...rest,
  });
  return { ...convert(main), initContainers: initContainers?.map(convert), sidecars: sidecars?.map(convert) };
}
