import Type from 'typebox';
import { limits } from '../../../protocol/limits.ts';
import { defineCall, noBody } from '../../foundation/mesh/define-call.ts';

export const HEARTBEAT_MS = 1_000;
/** Either side ends a session after this long without a heartbeat or its response. */
export const SILENCE_MS = 4_000;
export const WRITES_MAX = 300;

/** The worker chooses it, so that messages of an earlier session are recognized. */
const session = Type.String({ maxLength: 64 });
const count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
const stamped = { key: Type.String(), stamp: Type.String() };
export const Features = Type.Array(Type.String({ maxLength: 64 }), { maxItems: 256 });

/** Keeps a session open. Without one, it asks whether the member could be an uplink. */
export const heartbeatCall = defineCall('uplink.heartbeat', {
  request: Type.Object({ session }),
  response: Type.Object({
    hasSession: Type.Boolean(),
    /** Whether the member is connected to a majority. */
    isSettled: Type.Boolean(),
  }),
  timeoutMs: SILENCE_MS,
});

/** Starts a session, which replaces any earlier one. */
export const helloCall = defineCall('uplink.hello', {
  request: Type.Object({
    session,
    /** The key for the secrets in the worker's view, in hex. */
    key: Type.String({ pattern: '^[0-9a-f]{64}$' }),
    features: Features,
  }),
  /** The incarnation of the worker's record on this member, or 0. */
  response: Type.Object({ incarnation: count }),
  timeoutMs: SILENCE_MS,
});

export const recordCall = defineCall('uplink.record', {
  request: Type.Object({
    incarnation: count,
    sequence: count,
    payload: Type.String({ maxLength: limits.hostRecordBytes }),
    /** In base64. */
    signature: Type.String({ maxLength: 128 }),
  }),
  response: noBody,
  timeoutMs: 10_000,
  transfers: 1,
});

/** Sends one page of a difference. The worker applies all pages together. */
export const viewCall = defineCall('uplink.view', {
  request: Type.Object({
    session,
    changed: Type.Array(Type.Object({ ...stamped, value: Type.String() })),
    removed: Type.Array(Type.Object(stamped)),
    isLast: Type.Boolean(),
  }),
  response: noBody,
  timeoutMs: 10_000,
  transfers: 1,
  toWorkers: true,
});

const Write = Type.Object({
  key: Type.String({ maxLength: 512 }),
  /** JSON, because its schema depends on the key. Absent for a deletion. */
  value: Type.Optional(Type.String({ maxLength: limits.recordBytes })),
});

/** Writes catalog records. */
export const writeCall = defineCall('uplink.write', {
  request: Type.Array(Write, { maxItems: WRITES_MAX }),
  response: noBody,
  timeoutMs: 5_000,
  transfers: 2,
});
