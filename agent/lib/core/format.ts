export { formatBytesRoundedDown as humanBytes } from '../../../protocol/units.ts';

/** `1 replica`, `3 replicas`. */
export const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
