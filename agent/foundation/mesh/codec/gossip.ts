import { shoal } from '../../../../protocol/generated/wire.js';
import type { Delta, GossipMessage } from '../core/messages.ts';
import { deltaSchemas, messageSchemas } from './gossip-schemas.ts';
import { shape } from './shape.ts';

const { Frame, Message } = shoal.gossip;
type MessageType = GossipMessage['type'];

/** The content of a frame. If the frame itself cannot be decoded, `isValid` is false and the rest is empty. */
export interface DecodedFrame {
  readonly isValid: boolean;
  readonly messages: readonly GossipMessage[];
  /** The number of messages dropped because they are malformed or exceed a limit. */
  readonly rejected: number;
  /** The number of messages skipped because this version does not know their type. */
  readonly unknown: number;
}

/** Returns the protobuf field name for a message type, such as `pingReq` for `ping-req`. */
const fieldOf = (type: string): string => type.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());

const messageTypes = Object.keys(messageSchemas) as MessageType[];
const fields = new Map(messageTypes.map((type) => [type, fieldOf(type)]));
const readers = new Map(messageTypes.map((type) => [fieldOf(type), { type, read: shape(messageSchemas[type]) }]));
const deltaReaders = new Map<string, (message: unknown) => unknown>(
  Object.entries(deltaSchemas).map(([kind, schema]) => [kind, shape(schema)]),
);

/** Encodes one message for {@link joinFrame}. Messages have the same field names in TypeScript and protobuf. */
export function encodeMessage(message: GossipMessage): Uint8Array {
  const body = { [fields.get(message.type) ?? '']: message };
  return Message.encode(body as shoal.gossip.Message.$Properties).finish();
}

/** Combines encoded messages into one frame, in order. An empty frame serves as a keepalive. */
export const joinFrame = (messages: readonly Uint8Array[]): Uint8Array =>
  Frame.encode({ messages: [...messages] }).finish();

export const encodeFrame = (messages: readonly GossipMessage[]): Uint8Array => joinFrame(messages.map(encodeMessage));

/** Returns the number of bytes that a message adds to a frame, including its length prefix. */
export function messageBytes(message: GossipMessage): number {
  return encodeFrame([message]).length;
}

/** Decodes an untrusted frame. Never throws: a malformed message is dropped and the others are kept. */
export function decodeFrame(frame: Uint8Array): DecodedFrame {
  const parts = attempt(() => Frame.decode(frame).messages);
  if (parts === undefined) return { isValid: false, messages: [], rejected: 0, unknown: 0 };
  const messages: GossipMessage[] = [];
  let rejected = 0;
  let unknown = 0;
  for (const part of parts) {
    const message = decodeMessage(part);
    if (message === 'unknown') unknown++;
    else if (message === 'broken') rejected++;
    else messages.push(message);
  }
  return { isValid: true, messages, rejected, unknown };
}

function decodeMessage(part: Uint8Array): GossipMessage | 'broken' | 'unknown' {
  const message = attempt(() => Message.decode(part));
  if (message === undefined) return 'broken';
  const reader = message.body === undefined ? undefined : readers.get(message.body);
  if (message.body === undefined || reader === undefined) return 'unknown';
  const body = message[message.body];
  const value = reader.read(body);
  if (value === undefined) return 'broken';
  if (reader.type !== 'delta') return { type: reader.type, ...value } as GossipMessage;
  const delta = decodeDelta(message.delta?.delta);
  return delta === undefined ? 'broken' : ({ type: 'delta', ...value, delta } as GossipMessage);
}

function decodeDelta(message: shoal.gossip.Delta.$Properties | null | undefined): Delta | undefined {
  return deltaReaders.get(message?.kind ?? '')?.(message) as Delta | undefined;
}

/** Returns undefined where a protobuf decoder throws on malformed input. */
function attempt<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch {
    return undefined;
  }
}
