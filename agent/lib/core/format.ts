export { formatBytesRoundedDown as humanBytes } from '../../../protocol/units.ts';

/** Thousandths of a core for people: `0.5 cores`, `1 core`. */
export function humanCores(cpuMilli: number): string {
  const cores = Math.round(Math.max(0, cpuMilli) / 10) / 100;
  return `${cores} ${cores === 1 ? 'core' : 'cores'}`;
}

/** `1 replica`, `3 replicas`. */
export const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
