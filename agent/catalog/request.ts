import Type from 'typebox';
import { Compile } from 'typebox/compile';
import { limits } from '../../protocol/limits.ts';
import { AdmitCommand } from '../../protocol/schemas/admission.ts';
import { Command } from '../../protocol/schemas/commands.ts';
import { HostIdSchema } from '../../protocol/schemas/common.ts';
import { Role } from '../../protocol/schemas/credential.ts';
import type { RecordKey } from './core/record-kind.ts';
import { CatalogRecordSchema, decodeJson } from './record-body.ts';
import { type IdempotencyRecord, idempotencyRecords, retrySlotRecords, StoredResult } from './records.ts';

/** What the member that took a request sends to the record's steward. */
export const CommandRequest = Type.Object({
  command: Type.Union([Command, AdmitCommand]),
  actor: Type.Object({ id: Type.String({ maxLength: 128 }), role: Role }),
  /** Scopes the answer to one request: the client's Idempotency-Key, or one made for this request. */
  idempotencyKey: Type.String({ minLength: 1, maxLength: 256 }),
  /** With a key that was made: where the answer is remembered, in place of that to an earlier request (`retry-slots.ts`). */
  slot: Type.Optional(Type.String({ pattern: '^[0-9a-f]{32}$' })),
  /** Tells a retry from another request with the same key or slot: SHA-256 of what the client sent, or the key that was made. */
  requestHash: Type.String({ maxLength: 64 }),
  /** SHA-256 of a new token's secret; the secret stays with the member that took the request. */
  tokenSecretHash: Type.Optional(Type.String({ maxLength: 64 })),
  ifMatch: Type.Optional(Type.String({ maxLength: 128 })),
  acceptedBy: HostIdSchema,
  /** What the command refers to, as the asking member has it. */
  known: Type.Array(CatalogRecordSchema, { maxItems: 16 + limits.files }),
});
export type CommandRequest = Type.Static<typeof CommandRequest>;

/** The steward's answer; the asking member stores `records` before it answers its client. */
export const CommandOutcome = Type.Object({
  result: StoredResult,
  records: Type.Array(CatalogRecordSchema, { maxItems: 4_096 }),
});
export type CommandOutcome = Type.Static<typeof CommandOutcome>;

/** Where the answer to a request is remembered. */
export const responseKeyOf = (
  request: Pick<CommandRequest, 'actor' | 'idempotencyKey' | 'slot'>,
): RecordKey<IdempotencyRecord> =>
  request.slot === undefined
    ? idempotencyRecords.key(request.actor.id, request.idempotencyKey)
    : retrySlotRecords.key(request.slot);

const request = Compile(CommandRequest);
const outcome = Compile(CommandOutcome);

/** @throws ShoalError invalid-request */
export const decodeRequest = (body: Uint8Array): CommandRequest =>
  decodeJson(body, (value) => request.Check(value), 'command');
/** @throws ShoalError invalid-request */
export const decodeOutcome = (body: Uint8Array): CommandOutcome =>
  decodeJson(body, (value) => outcome.Check(value), 'command outcome');
