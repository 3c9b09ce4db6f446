import Type from 'typebox';
import type { OperationId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { OperationRecord, OperationState } from '../../../protocol/schemas/foundation/operation.ts';
import { hashHex } from '../lib/core/hash.ts';
import { defineRecordKind } from './core/record-kind.ts';

/** The result of an accepted command, as its steward returns and stores it. */
export const StoredResult = Type.Object({
  body: Type.Unknown(),
  revision: Type.Optional(Type.String()),
  operationId: Type.Optional(Type.String()),
  isNew: Type.Optional(Type.Boolean()),
  replayed: Type.Boolean(),
});

/** The first response to a request, kept so that a retry gets the same one. */
export const IdempotencyRecord = Type.Object({
  requestHash: Type.String({ maxLength: 64 }),
  result: StoredResult,
  /** Keys of the records that the response depends on. A retry through another member stores them there too. */
  keys: Type.Array(Type.String({ maxLength: 512 }), { maxItems: 4_096 }),
});
export type IdempotencyRecord = Type.Static<typeof IdempotencyRecord>;

const SENDER_PREFIX = 'senders/';

/** Returns the last entry of a response's `keys`, which names the sender. No record has this key. */
export const senderKey = (actorId: string): string => `${SENDER_PREFIX}${actorId}`;

/** Returns the actor that a response's `keys` name. */
export const senderIn = (keys: readonly string[]): string | undefined =>
  keys.findLast((key) => key.startsWith(SENDER_PREFIX))?.slice(SENDER_PREFIX.length);

/** Responses to requests with an `Idempotency-Key`. The client's key can be any text, so it is hashed to 128 bits. */
export const idempotencyRecords = defineRecordKind({
  name: 'idempotency',
  schema: IdempotencyRecord,
  path: (actorId: string, clientKey: string) => {
    const text = `${actorId}\n${clientKey}`;
    return `${hashHex(text)}${hashHex(text, 1)}`;
  },
  retention: { maxAgeMs: limits.idempotencyMs },
  isDroppedByRestore: true,
});

/** Responses to requests without an `Idempotency-Key`, which only the forwarding member can retry. See `retry-slots.ts`. */
export const retrySlotRecords = defineRecordKind({
  name: 'idempotency/once',
  schema: IdempotencyRecord,
  path: (slot: string) => slot,
  retention: { maxAgeMs: limits.retryMs },
});

/** An unreadable operation may have any state, and must not expire. */
const hasEnded = (state: unknown): boolean =>
  state !== 'running' && OperationState.anyOf.some((each) => each.const === state);

/** Long-running work that a command started. */
export const operationRecords = defineRecordKind({
  name: 'operations',
  schema: OperationRecord,
  path: (id: OperationId) => id,
  idOf: (operation) => [operation.id] as const,
  topics: ['operations'],
  finalState: {
    isReached: ({ state }) => state !== 'running',
    // This matches what becomes of the subject: a newer request replaces any result, and finished work is not reverted.
    precedenceOf: ({ state, problem }) => (problem?.code === 'superseded' ? 2 : Number(state === 'succeeded')),
  },
  retention: {
    finished: {
      maxAgeMs: limits.operationRetentionMs,
      finishedAtMs: ({ state, finishedAt }: Partial<OperationRecord>) =>
        hasEnded(state) ? Date.parse(String(finishedAt)) || 0 : undefined,
    },
  },
});
