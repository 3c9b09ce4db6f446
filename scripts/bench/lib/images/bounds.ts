const BITS = 8;
/** Share of the link rate that is payload: 1448 of 1514 bytes per packet at an MTU of 1500. */
export const GOODPUT = 1448 / 1514;

/** Bandwidth in each direction, in Mbit/s. */
export interface Links {
  readonly originMbit: number;
  readonly hostMbit: readonly number[];
}

/** Lower bounds on the time to distribute `sizeBytes` to all hosts. */
export interface Bounds {
  /** For any distribution method (Kurose and Ross, Computer Networking, peer-to-peer file distribution). */
  readonly fluidMs: number;
  /** If the origin sends each byte only once. */
  readonly oneCopyMs: number;
  /** If every host downloads everything from the origin. */
  readonly directMs: number;
}

export function boundsOf(sizeBytes: number, { originMbit, hostMbit }: Links): Bounds {
  const ms = (bytes: number, mbit: number) => (bytes * BITS) / (mbit * GOODPUT * 1_000);
  const hosts = hostMbit.length;
  const allMbit = hostMbit.reduce((sum, mbit) => sum + mbit, 0);
  const atLeastMs = Math.max(ms(sizeBytes, originMbit), ms(sizeBytes, Math.min(...hostMbit)));
  return {
    fluidMs: Math.max(atLeastMs, ms(hosts * sizeBytes, originMbit + allMbit)),
    oneCopyMs: Math.max(atLeastMs, ms((hosts - 1) * sizeBytes, allMbit)),
    directMs: Math.max(atLeastMs, ms(hosts * sizeBytes, originMbit)),
  };
}
