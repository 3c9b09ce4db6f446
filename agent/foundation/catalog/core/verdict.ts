import type { ErrorCode, FieldError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { formatMessage, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { OperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Context } from '../../lib/core/context.ts';
import type { Actor } from './permission.ts';
import type { KeyPrefix, RecordKey } from './record-kind.ts';

/** The steward's copy of the catalog, as pure decisions read it. Values are parsed, and lists are sorted by key. */
export interface CatalogView {
  /** Returns undefined only if the record is absent. @throws UnreadableRecordError */
  get<T>(key: RecordKey<T>): T | undefined;
  /** Returns all records under a prefix. @throws UnreadableRecordError */
  list<T>(prefix: KeyPrefix<T>): readonly { readonly key: RecordKey<T>; readonly value: T }[];
  /** Leaves out the unreadable records. Never conclude from it that something is unused, free or allowed. */
  listReadable<T>(prefix: KeyPrefix<T>): readonly { readonly key: RecordKey<T>; readonly value: T }[];
  /** See `keysUnder`. */
  readonly keys?: ((prefix: KeyPrefix<unknown>) => readonly string[]) | undefined;
  /** Does what `stackIdOf` does, without reading all stacks. */
  readonly stackIdOf?: ((name: string) => string) | undefined;
  /** See `runningOperationsOf`. */
  readonly runningOperations?: (() => readonly OperationRecord[]) | undefined;
}

/** The inputs of a decision besides the catalog: the sender, the member that took the request, time, randomness and hashing. */
export interface DecideContext extends Context {
  readonly actor: Actor;
  readonly acceptedBy: HostId;
  /** Returns `nowMs` without the steps that the clock has made since a timestamp. */
  readonly nowSinceMs?: (start: string) => number;
  /** Returns the SHA-256 of a text or of bytes, in hex. */
  readonly hash: (content: string | Uint8Array) => string;
  /** Marks the draft of a plan, which goes on as if a mesh admin had approved each need. The planner then asks about all at once. */
  readonly assumesApproval?: boolean;
  /** SHA-256 of a new token's secret, for `token.create`. Decisions never see the secret itself. */
  readonly tokenSecretHash?: string;
}

/** One catalog write. A `value` of `undefined` deletes the record. */
export interface Write {
  readonly key: string;
  readonly value: object | undefined;
  /** Marks a controller's write, which never overrides a concurrent edit by a user. */
  readonly isFollowUp?: boolean;
  /** Marks a controller's write that wins against those of a controller on the other side of a partition. */
  readonly isDecisive?: boolean;
  /** Marks a deletion that is never undone, even if an app refers to the record. */
  readonly isFinal?: boolean;
  /** Lets the write replace or delete an unreadable record. Only a migration, or an admin who deletes that record, may set it. */
  readonly replacesUnreadable?: boolean;
}

/** An accepted command. Its writes are applied atomically. */
export interface Accepted {
  readonly ok: true;
  readonly writes: readonly Write[];
  /**
   * The created or changed object, in its stored shape. Every member stores the response for retries, so leave this empty if no
   * caller reads it.
   */
  readonly body: object;
  /** The key of the record whose revision is compared with `If-Match` and returned as `ETag`. */
  readonly primaryKey: string;
  /** The operation that the command started or joined, if its work continues after the response. */
  readonly operation?: OperationRecord;
}

export interface Refused {
  readonly ok: false;
  readonly code: ErrorCode;
  /** The English text of `codedDetail`. */
  readonly detail: string;
  /** Says why the command was refused and what to do next. */
  readonly codedDetail: Message;
  /** JSON pointers into the command. */
  readonly fieldErrors: readonly FieldError[];
}

export type Verdict = Accepted | Refused;

export const refuse = (code: ErrorCode, message: Message, fieldErrors: readonly FieldError[] = []): Refused => ({
  ok: false,
  code,
  detail: formatMessage(message),
  codedDetail: message,
  fieldErrors,
});

/** Returns the time of a decision as an RFC 3339 timestamp in UTC. */
export const timestamp = (context: Pick<Context, 'nowMs'>): string => new Date(context.nowMs).toISOString();

const utf8 = new TextEncoder();

/** Turns an accepted command into a refusal if one of its writes exceeds the size limit of a record. */
export function refuseOversizedWrites(verdict: Verdict): Verdict {
  if (!verdict.ok) return verdict;
  for (const { key, value } of verdict.writes) {
    const sizeBytes = value === undefined ? 0 : utf8.encode(JSON.stringify(value)).length;
    if (sizeBytes > limits.recordBytes) {
      return refuse('too-large', msg('catalog.write-too-large', { key, sizeBytes, maxBytes: limits.recordBytes }));
    }
  }
  return verdict;
}

/** Refuses a request because of one field. */
export const refuseField = (code: ErrorCode, pointer: string, message: Message): Refused =>
  refuse(code, message, [{ pointer, detail: message }]);

/** Accepts a command whose first write is its primary record. */
export const accept = (body: object, primary: Write, ...others: readonly Write[]): Accepted => ({
  ok: true,
  writes: [primary, ...others],
  body,
  primaryKey: primary.key,
});
