import type { RouteName, UntypedRequest } from '../../../protocol/api-client.ts';
import type { Run } from '../run.ts';
import type { Inventory } from './inventory.ts';
import type { Plan } from './plans.ts';

/** A write that was not refused. One without a response may have had its effect. */
export interface SentRequest {
  /** Absent for what Shoal does by a documented rule, such as the rollback after a crash. */
  readonly route?: RouteName | 'apply' | 'docker push';
  readonly request: UntypedRequest;
  /** What its user has read before. */
  readonly plan?: Plan | undefined;
  readonly may: readonly string[];
  readonly sets: ReadonlyMap<string, string | undefined>;
  readonly sentMs: number;
  readonly answeredMs: number;
  /** When every member must have known its result. */
  readonly endedMs: number;
  readonly hasSucceeded: boolean;
  /** Whether its operation is known to have ended without success. */
  readonly hasFailed?: boolean;
  /** The status of its response. */
  readonly status?: number | undefined;
}

/** The time between two inventories, for one stack or for `mesh`. */
export interface Period {
  readonly run: Run;
  readonly subject: string;
  readonly before: Inventory;
  readonly after: Inventory;
  /** Those that may have changed the subject. */
  readonly requests: readonly SentRequest[];
  /** Also those for other subjects, and those from shortly before, which can have changed a rule of retention. */
  readonly allRequests: readonly SentRequest[];
  /** Checks whether any inventory or request of the run has had such a fact. */
  everHad(pattern: string): boolean;
}

/** Describes a request, for a failure. */
export const describe = ({ route, request }: SentRequest): string =>
  `${route ?? 'a rule'} ${JSON.stringify({ ...request.params, ...request.query, ...(request.body as object) }).slice(0, 200)}`;

/** The words of a key that a name or an ID follows. An image has two. */
const NAMED =
  `app volume database secret link version route old-copy backup image team member grant cordoned domain service policy
  replicas image-retention immutable-tags ssh-key pushes-to`.split(/\s+/);

/** Returns a key without its names and IDs, for the signature of a failure. */
export function kindOfFact(key: string): string {
  const [subject, ...words] = key.split(' ');
  const kept = words.filter((_, at) => !NAMED.includes(words[at - 1] ?? '') && words[at - 2] !== 'image');
  return kept.join(' ') || (subject === 'mesh' ? 'mesh' : 'stack');
}
