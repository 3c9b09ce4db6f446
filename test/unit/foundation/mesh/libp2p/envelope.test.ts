import { describe, expect, it } from 'vitest';
import {
  decodeReply,
  decodeRequest,
  encodeReply,
  encodeRequest,
} from '../../../../../agent/foundation/mesh/libp2p/envelope.ts';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { shoal } from '../../../../../protocol/generated/wire.js';
import { formatMessage, verbatim } from '../../../../../protocol/messages/message.ts';

const request = { method: 'bid', body: Uint8Array.of(1), timeoutMs: 100, id: 'x' };

describe('call envelopes', () => {
  it('carry a request', () => {
    expect(decodeRequest(encodeRequest(request))).toMatchObject({ method: 'bid', timeoutMs: 100, id: 'x' });
  });

  it.each([
    ['no method', { ...request, method: '' }],
    ['a long method', { ...request, method: 'm'.repeat(129) }],
    ['no deadline', { ...request, timeoutMs: 0 }],
    ['a long id', { ...request, id: 'i'.repeat(129) }],
  ])('reject a request with %s', (_, broken) => {
    expect(decodeRequest(encodeRequest(broken))).toBeUndefined();
  });

  it('reject malformed bytes', () => {
    expect([
      decodeRequest(Uint8Array.of(0xff)),
      decodeReply(Uint8Array.of(0xff)),
      decodeReply(new Uint8Array()),
    ]).toEqual([undefined, undefined, undefined]);
  });

  it('turn an unknown error code into internal', () => {
    const bytes = shoal.call.CallReply.encode({ error: { code: 'from-the-future', detail: 'd' } }).finish();
    expect(decodeReply(bytes)).toMatchObject({ ok: false, error: { code: 'internal', message: 'd' } });
  });

  it('are refused if they have more field errors than an agent sends', () => {
    const fieldErrors = Buffer.alloc(1_000, Buffer.of(0x1a, 0));
    expect(decodeReply(Buffer.concat([Buffer.of(0x0a, 0, 0x12, 0xe8, 0x07), fieldErrors]))).toBeUndefined();
  });

  it('truncate an error that is too long', () => {
    const fieldErrors = Array.from({ length: 100 }, () => ({ pointer: '/p', detail: verbatim('d'.repeat(9_999)) }));
    const reply = decodeReply(
      encodeReply({ ok: false, error: new ShoalError('conflict', verbatim('x'.repeat(9_999)), { fieldErrors }) }),
    );
    expect(
      reply?.ok === false && [
        reply.error.message.length,
        reply.error.fieldErrors.length,
        formatMessage(reply.error.fieldErrors[0]?.detail ?? verbatim('')).length,
      ],
    ).toEqual([4_096, 64, 4_096]);
  });
});
