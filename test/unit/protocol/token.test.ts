import { describe, expect, it } from 'vitest';
import { encodeJoinToken, type JoinToken, parseJoinToken } from '../../../protocol/foundation/token.ts';
import { shoal } from '../../../protocol/generated/wire.js';
import type { MeshId } from '../../../protocol/ids.ts';

const token: JoinToken = {
  meshId: '0123456789abcdef' as MeshId,
  tokenId: 'tk_01J9ZZZZZZZZZZZZZZZZZZZZZZ',
  secret: Uint8Array.from({ length: 32 }, (_, index) => index * 8),
  addresses: ['/ip4/10.0.0.1/tcp/7421/p2p/12D3KooWGC6TvWhfapngX6wvJHMYvKpDMXPb3ZnCZ6dMoaMtimQ5'],
  expiresAtMs: 1_900_000_000_000,
  networkRange: '10.208.0.0/12',
};
const text = encodeJoinToken(token);

describe('a join token', () => {
  it('is a single word that decodes to what was encoded', () => {
    expect(text).toMatch(/^shoal1\.[\w-]+$/);
    expect(parseJoinToken(` ${text}\n`)).toEqual(token);
  });

  it.each([0, 1, 99])('of the unknown data format %d is refused', (dataFormat) => {
    const bytes = shoal.join.JoinToken.encode({ ...token, addresses: [...token.addresses], dataFormat }).finish();
    expect(() => parseJoinToken(`shoal1.${Buffer.from(bytes).toString('base64url')}`)).toThrow(
      'has a data format that',
    );
  });

  it.each([
    ['empty', ''],
    ['some other text', 'hello'],
    ['of another version', text.replace('shoal1', 'shoal2')],
    ['truncated', text.slice(0, -20)],
    ['broken over two lines', `${text.slice(0, 40)}\n${text.slice(40)}`],
    ['too long', `shoal1.${'A'.repeat(10_000)}`],
    ['without a network range', encodeJoinToken({ ...token, networkRange: '' })],
    ['without addresses', encodeJoinToken({ ...token, addresses: [] })],
    ['without a host id in its address', encodeJoinToken({ ...token, addresses: ['/ip4/10.0.0.1/tcp/7421'] })],
    ['made with a short secret', encodeJoinToken({ ...token, secret: new Uint8Array(31) })],
  ])('is refused when it is %s', (_, input) => {
    expect(() => parseJoinToken(input)).toThrow(expect.objectContaining({ code: 'token-invalid' }));
  });
});
