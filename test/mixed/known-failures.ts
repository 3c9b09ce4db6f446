/** A fault of the product that an open issue will fix, because it redesigns that part. */
export interface KnownFailure {
  readonly issue: number;
  readonly signature: RegExp;
  readonly description: string;
}

/** A run counts these and goes on. The list must be empty at a release. */
const knownFailures: readonly KnownFailure[] = [
  {
    issue: 83,
    signature: /^ended stays ended: /,
    description: 'After a partition, the later write of an operation wins, even if the other side has ended it.',
  },
  {
    issue: 85,
    signature: /^a push deploys: push failed builds\.repository-denied/,
    description: 'A stack is transferred without its image namespace, so its builds cannot push.',
  },
  {
    issue: 85,
    signature: /^stacks say what runs: old release after a crash/,
    description:
      'An app that crashes after its deploy has succeeded is rolled back alone, and its stack does not say so.',
  },
  {
    issue: 87,
    signature: /^data survives: old copy serves after a restore/,
    description:
      'The restore of a volume says that it is done while the old container still takes writes. Seen on real hosts.',
  },
  {
    issue: 88,
    signature: /^stops have a reason: new writer is moved back after a failover$/,
    description: 'A host that returns after a failover acts on its old catalog, and stops the new writer.',
  },
];

export const knownFailureOf = (signature: string): KnownFailure | undefined =>
  knownFailures.find((known) => known.signature.test(signature));
