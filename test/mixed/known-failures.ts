/** A fault of the product that an open issue will fix, because it redesigns that part. */
export interface KnownFailure {
  readonly issue: number;
  readonly signature: RegExp;
  /** What else it can break later in the same run. */
  readonly consequences?: RegExp;
  readonly description: string;
}

/** A run counts these and goes on. The list must be empty at a release. */
const knownFailures: readonly KnownFailure[] = [
  {
    issue: 85,
    signature: /^a push deploys: push failed .*(builds\.repository-denied|image-access\.write-denied)/,
    description: 'A stack and its image namespace are transferred separately, and then its builds cannot push.',
  },
  {
    issue: 85,
    signature: /^stacks say what runs: old release after a crash/,
    description:
      'An app that crashes after its deploy has succeeded is rolled back alone, and its stack does not say so.',
  },
  {
    issue: 85,
    signature: /^stacks say what runs: other release after the rollback of an app$/,
    description: 'A user rolls back one app, and its stack neither says so nor lists an override.',
  },
  {
    issue: 87,
    signature: /^copies restore: backup conflict links\.name-of-database/,
    description: 'The restore of a removed stack can be refused because of the volume of its own database.',
  },
  {
    issue: 87,
    signature: /^copies restore: backup conflict apps\.field-duplicate-mount/,
    description:
      'A backup that is taken while an import or upgrade switches a database has the new app and the old record, and is refused.',
  },
  {
    issue: 87,
    signature: /^copies restore: stack snapshot conflict stack-snapshots\.database-deleted/,
    description:
      'A stack snapshot does not keep the password of a database, so it cannot be restored once that is deleted.',
  },
  {
    issue: 87,
    signature: /^data survives: old copy serves after a restore/,
    description:
      'The restore of a volume says that it is done while the old container still takes writes. Seen on real hosts.',
  },
];

/** @param earlier the signatures of the known failures that the run has met */
export const knownFailureOf = (signature: string, earlier: readonly string[] = []): KnownFailure | undefined =>
  knownFailures.find(
    (known) =>
      known.signature.test(signature) ||
      (known.consequences?.test(signature) && earlier.some((each) => known.signature.test(each))),
  );
