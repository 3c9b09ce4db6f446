import Type from 'typebox';
import { expect, it } from 'vitest';
import {
  admit,
  admitBody,
  admitError,
  admitProblem,
  parseLimited,
} from '../../../../../agent/foundation/mesh/worker/input-gate.ts';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { formatMessage, fromDetail, msg, verbatim } from '../../../../../protocol/messages/message.ts';
import { Labels, Name, Timestamp } from '../../../../../protocol/schemas/foundation/common.ts';
import { codedDetail } from '../../../../../protocol/schemas/foundation/message.ts';
import { messageBomb } from '../../../../sim/fleet/workers/mutations.ts';

const Item = Type.Union([Type.Object({ name: Name }), Type.Object({ count: Type.Number() })]);
const Sample = Type.Partial(
  Type.Object({
    items: Type.Array(Item),
    text: Type.String(),
    at: Timestamp,
    labels: Labels,
    hostName: Name,
    anything: Type.Any(),
    open: Type.Object({}),
    codedDetail,
  }),
);

it.each([
  ['unknown fields at any depth', { extra: 1, items: [{ count: 1, extra: 1 }] }, { items: [{ count: 1 }] }],
  ['the content of an object without fields', { open: { extra: 1 } }, { open: {} }],
  ['a lone surrogate', { text: '\ud800' }, { text: '\ufffd' }],
  ["another host's name", { hostName: 'h1' }, { hostName: 'h4' }],
])('leaves behind %s', (_what, sent, value) => {
  expect(admit(Sample, sent, { hostName: 'h4' })).toEqual({ ok: true, value });
});

it.each([
  ['/text', { text: 'x'.repeat(9_000) }],
  ['/items', { items: Array(5_000).fill({ count: 1 }) }],
  ['/items/0', { items: [{ count: 9e15 }] }],
  ['/at', { at: '2026-13-01T00:00:00Z' }],
  ['/labels/*', { labels: { key: 1 } }],
  ['/labels', { labels: { ['k'.repeat(300)]: '' } }],
  ['/hostName', { hostName: '--rsh' }],
  ['/anything', { anything: 1 }],
  ['/codedDetail', { codedDetail: verbatim('x'.repeat(9_000)) }],
])('refuses a bad %s, and names it', (pointer, sent) => {
  expect(admit(Sample, sent)).toEqual({ ok: false, pointer });
});

it('refuses a body that no schema describes', () => {
  const codec = { encode: () => new Uint8Array(), decode: () => 'anything' };
  expect(admitBody(codec, new Uint8Array(), {}).ok).toBe(false);
});

it('parses only a limited number and depth of values, and counts none inside a string', () => {
  const parse = (json: string) => parseLimited(Buffer.from(json));
  expect(parse(`${'['.repeat(100)}${']'.repeat(100)}`)).toBeUndefined();
  expect(parse(JSON.stringify(Array(100_000).fill([])))).toBeUndefined();
  const brackets = `\\"${'['.repeat(200_000)}`;
  expect(parse(JSON.stringify([brackets]))).toEqual([brackets]);
});

it('cuts a message whose templates multiply its text, and prefers its English text', () => {
  expect(formatMessage(messageBomb).length).toBeLessThan(100_000);
  expect(fromDetail({ detail: 'plain', codedDetail: messageBomb })).toEqual(verbatim('plain'));
  const lines = Array(2_000).fill(msg('uplink.cut-off'));
  expect(formatMessage(msg('common.lines', { lines }))).not.toContain('…');
});

it('gives an error short texts, and no code that ends a login or a membership', () => {
  const fieldErrors = Array(64).fill({ pointer: '', detail: messageBomb });
  const error = admitError(new ShoalError('evicted', messageBomb, { fieldErrors }));
  expect([error.code, error.message.length, error.fieldErrors.length]).toEqual(['internal', 4_096, 16]);
  expect(admitProblem({ detail: {} }).codedMessage.code).toBe('workers.invalid-message');
});
