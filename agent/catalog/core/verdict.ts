import type { ErrorCode, FieldError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { formatMessage, type Message, type MessageOrText, toMessage } from '../../../protocol/messages/message.ts';
import type { OperationRecord } from '../../../protocol/schemas/operation.ts';
import type { Context } from '../../lib/core/context.ts';
import type { KeyPrefix, RecordKey } from './record-kind.ts';

/** The steward's copy of the catalog as decisions read it: parsed values, in key order. */
export interface CatalogView {
  get<T>(key: RecordKey<T>): T | undefined;
  list<T>(prefix: KeyPrefix<T>): readonly { readonly key: RecordKey<T>; readonly value: T }[];
}

/** Who asks, through which member, and the parts of a decision that need randomness or cryptography. */
export interface DecideContext extends Context {
  readonly actorId: string;
  readonly acceptedBy: HostId;
  /** SHA-256 of a text or of bytes, in hex. */
  readonly hash: (content: string | Uint8Array) => string;
  /** SHA-256 of a new token's secret. Needed by `token.create` and `credential.create`; the secret itself stays in the shell. */
  readonly tokenSecretHash?: string;
}

/** One catalog write. `undefined` deletes. */
export interface Write {
  readonly key: string;
  readonly value: object | undefined;
  /** As in the catalog's own writes. */
  readonly isFollowUp?: boolean;
}

/** All writes of an accepted command are made in one step, or none. */
export interface Accepted {
  readonly ok: true;
  readonly writes: readonly Write[];
  /**
   * The thing created or changed, in the shape in which it is stored. Every member keeps the answer for a while, so it is empty
   * where nobody reads it.
   */
  readonly body: object;
  /** The record whose revision `If-Match` is compared with and the answer's ETag shows. */
  readonly primaryKey: string;
  /** Set when work goes on: the operation to watch, new or joined. */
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

export const refuse = (code: ErrorCode, message: MessageOrText, fieldErrors: readonly FieldError[] = []): Refused => ({
  ok: false,
  code,
  detail: formatMessage(message),
  codedDetail: toMessage(message),
  fieldErrors,
});

/** RFC 3339 UTC of a decision's moment. */
export const timestamp = (context: Context): string => new Date(context.nowMs).toISOString();

const utf8 = new TextEncoder();

/** A record that the catalog could not carry is refused before anything is written. */
export function refuseOversizedWrites(verdict: Verdict): Verdict {
  if (!verdict.ok) return verdict;
  for (const { key, value } of verdict.writes) {
    const sizeBytes = value === undefined ? 0 : utf8.encode(JSON.stringify(value)).length;
    if (sizeBytes > limits.recordBytes) {
      const detail = `${key} would take ${sizeBytes} bytes, more than the ${limits.recordBytes} a record may have. Shorten env, labels or description.`;
      return refuse('too-large', detail);
    }
  }
  return verdict;
}
