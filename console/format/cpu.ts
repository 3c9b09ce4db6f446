import { formatCores } from '../../protocol/units.ts';

/** Formats millicores with a unit that is the same in every language: `0.25 vCPU`. */
export const formatCpu = (cpuMilli: number): string => `${formatCores(cpuMilli)} vCPU`;
