/** A fault of the product that an open issue will fix, because it redesigns that part. */
export interface KnownFailure {
  readonly issue: number;
  readonly signature: RegExp;
  /** What else it can break later in the same run. */
  readonly consequences?: RegExp;
  readonly description: string;
}

/** A run counts these and goes on. The list must be empty at a release. */
const knownFailures: readonly KnownFailure[] = [];

/** @param earlier the signatures of the known failures that the run has met */
export const knownFailureOf = (signature: string, earlier: readonly string[] = []): KnownFailure | undefined =>
  knownFailures.find(
    (known) =>
      known.signature.test(signature) ||
      (known.consequences?.test(signature) && earlier.some((each) => known.signature.test(each))),
  );
