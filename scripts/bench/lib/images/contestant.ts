import type { Upstream } from '../../../../test/framework/upstream.ts';

/** A way to get an image from the upstream registry onto the hosts. */
export interface Contestant {
  readonly name: string;
  /** Runs without bandwidth limits, which leaves only Docker's own work on the shared CPU. */
  readonly isUnlimited?: boolean;
  /** Returns the image name that the engines pull. */
  reference(upstream: Upstream, repository: string): string;
}

const fromRegistry: Contestant['reference'] = ({ address }, repository) => `${address}/${repository}`;

const all: readonly Contestant[] = [
  { name: 'engines', isUnlimited: true, reference: fromRegistry },
  { name: 'direct', reference: fromRegistry },
  { name: 'shoal', reference: ({ host }, repository) => `127.0.0.1:5000/${host}/${repository}` },
];

/** The contestants named in BENCH_CONTESTANTS. Default: all. */
export const contestants = all.filter(({ name }) =>
  (process.env.BENCH_CONTESTANTS ?? 'engines,direct,shoal').split(',').includes(name),
);
