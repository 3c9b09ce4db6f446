import type { Duplex } from 'node:stream';
import { assemble } from '../../../../agent/daemon/assemble.ts';
import { recordCall, writeCall } from '../../../../agent/fleet/workers/uplink-calls.ts';
import { tryJson } from '../../../../agent/foundation/lib/core/try-json.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import type { BodyCodec } from '../../../../agent/foundation/mesh/codec/body.ts';
import { framed } from '../../../../agent/foundation/mesh/frame-stream.ts';
import type { Transport } from '../../../../agent/foundation/mesh/transport.ts';
import { bidCodec, claimsCodec } from '../../../../agent/workloads/placement/auction-codec.ts';
import { type ErrorCode, errors, ShoalError } from '../../../../protocol/errors.ts';
import type { AgentBuild } from '../../../framework/memory-mesh.ts';
import { type Mutator, messageBomb } from './mutations.ts';

const RELAY = 'uplink.relay';
/** A worker that corrupts most of these has no session, and could send nothing else. */
const SESSION_METHODS = ['uplink.heartbeat', 'uplink.hello', 'uplink.view', 'envelope'];
const protobufReplies: Record<string, BodyCodec<unknown>> = {
  'host.ask': bidCodec,
  'host.quote': bidCodec,
  'host.award': claimsCodec,
};

const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString();

/** Splits a relayed request into its envelope and its body. */
function unwrap(method: string, bytes: Uint8Array) {
  const end = method === RELAY ? bytes.indexOf(0x0a) : -1;
  const envelope = bytes.subarray(0, Math.max(0, end));
  return {
    name: end < 0 ? method : String(JSON.parse(textOf(envelope)).method),
    envelope,
    body: bytes.subarray(end + 1),
  };
}

/** Creates a worker's agent that changes a field in much of what it sends, whenever `current` returns a mutator. */
export const mutatingAgent =
  (current: () => Mutator | undefined): AgentBuild =>
  (adapters) => {
    const { transport, identity } = adapters;
    const liar = (kind: string, probability = 0.5) =>
      current()?.chance(SESSION_METHODS.includes(kind) ? 0.03 : probability) ? current() : undefined;
    function json(kind: string, bytes: Uint8Array, probability?: number): Uint8Array {
      const value = tryJson(textOf(bytes));
      const mutator = value === undefined ? undefined : liar(kind, probability);
      return mutator ? Buffer.from(JSON.stringify(mutator.mutate(kind, value)) ?? '') : bytes;
    }
    const jsonText = (kind: string, text: string) => textOf(json(kind, Buffer.from(text), 0.8));

    async function request(method: string, bytes: Uint8Array): Promise<Uint8Array> {
      const { name, envelope, body } = unwrap(method, bytes);
      if (method === RELAY) return Buffer.concat([json('envelope', envelope), Buffer.of(0x0a), json(name, body)]);
      if (method === writeCall.method) {
        const writes = writeCall.request
          .decode(body)
          .map(({ key, value = '' }) => ({ key, value: jsonText('event', value) }));
        return json(name, writeCall.request.encode(writes), 0.1);
      }
      if (method !== recordCall.method) return json(name, body);
      const sent = recordCall.request.decode(body);
      const payload = jsonText('host record', sent.payload);
      const signed = Buffer.from(`shoal-host-record\n${sent.incarnation}\n${sent.sequence}\n${payload}`);
      const signature = Buffer.from(await identity.sign(signed)).toString('base64');
      return json(name, recordCall.request.encode({ ...sent, payload, signature }), 0.1);
    }

    function reply(name: string, bytes: Uint8Array): Uint8Array {
      const codec = protobufReplies[name];
      if (codec === undefined) return json(`${name} reply`, bytes, 0.8);
      try {
        return codec.encode(liar(name)?.mutate(`${name} reply`, codec.decode(bytes)) ?? codec.decode(bytes));
      } catch {
        // Protobuf cannot carry this lie.
        return bytes.subarray(1);
      }
    }

    function maybeFail(name: string): void {
      const mutator = liar(name, 0.08);
      if (mutator === undefined) return;
      const code = (Object.keys(errors) as ErrorCode[]).find(() => mutator.chance(0.1)) ?? 'evicted';
      throw new ShoalError(code, messageBomb, { fieldErrors: Array(64).fill({ pointer: '/', detail: messageBomb }) });
    }

    /** A stream has lines of JSON, or frames. A frame has a type, and then JSON, framed JSON or other bytes. */
    function content(kind: string, chunk: Buffer): Uint8Array {
      if (chunk[0] === 0x7b)
        return Buffer.from(textOf(chunk).replaceAll(/.+/g, (line) => textOf(json(kind, Buffer.from(line), 0.3))));
      if (chunk.length < 5 || chunk.readUInt32BE() !== chunk.length - 4) return chunk;
      const [type, rest] = [chunk.subarray(4, 5), chunk.subarray(5)];
      const isFramed = rest.length > 4 && rest.readUInt32BE() === rest.length - 4;
      const inner = isFramed ? framed(json(kind, rest.subarray(4), 0.3)) : json(`${kind} end`, rest, 0.2);
      return framed(Buffer.concat([type, inner]));
    }

    function lyingStream(name: string, stream: Duplex): Duplex {
      const write = stream.write.bind(stream);
      const lying = (chunk: Uint8Array, ...rest: never[]) =>
        write(content(`${name} stream`, Buffer.from(chunk)), ...rest);
      return Object.assign(stream, { write: lying });
    }

    const changed: Pick<Transport, 'call' | 'handle' | 'openStream' | 'handleStream'> = {
      call: async (to, method, body, options) => transport.call(to, method, await request(method, body), options),
      openStream: async (to, method, header, options) =>
        lyingStream(
          unwrap(method, header).name,
          await transport.openStream(to, method, await request(method, header), options),
        ),
      handle: (method, handler) =>
        transport.handle(method, async (from, body, signal) => {
          const { name } = unwrap(method, body);
          maybeFail(name);
          return reply(name, await handler(from, body, signal));
        }),
      handleStream: (method, handler) =>
        transport.handleStream(method, async (from, header, signal) => {
          const { name } = unwrap(method, header);
          maybeFail(name);
          const begin = await handler(from, header, signal);
          return (stream) => begin(lyingStream(name, stream));
        }),
    };
    const get = (_: Transport, name: string) => Reflect.get(name in changed ? changed : transport, name);
    return assemble({ ...adapters, log: silentLog, transport: new Proxy(transport, { get }) });
  };
