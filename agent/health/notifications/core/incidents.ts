/** A problem, in the form in which channels get it. */
export interface Incident {
  /** The same on every member, for as long as the incident lasts. */
  readonly id: string;
  readonly kind: string;
  readonly message: string;
  /** When a failure happened. Absent for a lasting condition, such as a lost host. */
  readonly at?: string;
  /** The stack that is affected. Its owner's channels get the incident. */
  readonly stack?: string | undefined;
  /** The team whose channels get an incident that has no stack. */
  readonly team?: string;
  /** The name of the app that is affected. */
  readonly app?: string;
  /** The host that the incident is about. */
  readonly hostId?: string;
  /** True if a worse incident includes it. It then gets no message, but has not ended either. */
  readonly isIncluded?: boolean;
  /** True if an incident of the mesh includes it, such as a dead backup target. Only its team's channels then get it. */
  readonly isIncludedInMesh?: boolean;
}

/** One message to a channel. Each format lays out the same fields. */
export interface Notification {
  /** The same each time that this message is sent, so that a receiver can drop a repeat. */
  readonly id: string;
  readonly state: 'firing' | 'resolved';
  /** One line, which is also the subject of an e-mail. */
  readonly title: string;
  /** The cause first, and then its effects. */
  readonly incidents: readonly Incident[];
  /** Sentences that say what Shoal did, and how much data was lost. */
  readonly notes: readonly string[];
}
