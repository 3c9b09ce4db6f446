import Type from 'typebox';
import type { calls } from '../../../protocol/messages/calls.ts';
import type { BodyCodec } from './codec/body.ts';
import { jsonCodec } from './codec/json.ts';

type MethodOf<Code> = Code extends `calls.${infer Name}` ? Name : never;
/** The name of a call on the wire. Each has a message that says what the host was doing if it times out. */
export type Method = MethodOf<keyof typeof calls>;

/** Describes a stream between agents, which begins with a request. */
export interface StreamDefinition<Request> {
  readonly method: Method;
  readonly request: BodyCodec<Request>;
  /** The time until the response, or until a stream is accepted. It includes dialling. */
  readonly timeoutMs: number;
  /** Whether it may be sent to a worker, which learns the request. Its response passes the gate, but may be a lie. */
  readonly toWorkers?: boolean;
}

/** Describes a call between agents. Its callers and its handler take their types and validation from it. */
export interface CallDefinition<Request, Response> extends StreamDefinition<Request> {
  readonly response: BodyCodec<Response>;
  /** How often the content of a large request crosses the network. Each transfer extends the timeout. */
  readonly transfers?: number;
  /** Whether the call fails as soon as the host is declared dead, without waiting for its timeout. */
  readonly isEndedByHostLoss?: boolean;
}

export type RequestOf<Call> = Call extends { readonly request: BodyCodec<infer Value> } ? Value : never;
export type ResponseOf<Call> = Call extends { readonly response: BodyCodec<infer Value> } ? Value : never;

/** A body is described by a schema if it is JSON, and otherwise by a codec. */
type ValueOf<Body extends Type.TSchema> = Body extends BodyCodec<infer Value> ? Value : Type.Static<Body>;
type Timing = Omit<CallDefinition<unknown, unknown>, 'method' | 'request' | 'response'>;

/** The timeout of a query that a host serves from memory. A slower host is left out of the result. */
export const QUERY_MS = 1_500;

export const NoFields = Type.Object({});
export const noBody: BodyCodec<void> = { encode: () => new Uint8Array(), decode: () => {}, isOpaque: true };
export const rawBytes: BodyCodec<Uint8Array> = { encode: (bytes) => bytes, decode: (bytes) => bytes, isOpaque: true };

const codecOf = <Body extends Type.TSchema>(body: Body, method: Method) =>
  ('decode' in body ? body : jsonCodec(body, method)) as BodyCodec<ValueOf<Body>>;

/** Defines a call, for `Calls.serve` and `Calls.call`. */
export function defineCall<Request extends Type.TSchema, Response extends Type.TSchema>(
  method: Method,
  { request, response, ...timing }: { readonly request: Request; readonly response: Response } & Timing,
): CallDefinition<ValueOf<Request>, ValueOf<Response>> {
  return { method, request: codecOf(request, method), response: codecOf(response, method), ...timing };
}

/** Defines a stream, for `Calls.serveStream` and `Calls.open`. */
export function defineStream<Request extends Type.TSchema>(
  method: Method,
  { request, ...options }: { readonly request: Request } & Pick<Timing, 'timeoutMs' | 'toWorkers'>,
): StreamDefinition<ValueOf<Request>> {
  return { method, request: codecOf(request, method), ...options };
}
