import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { newIdentity } from '../../../../agent/foundation/mesh/libp2p/identity.ts';
import { hostOfCertificate, makeCertificate } from '../../../../agent/images/blobs/pieces/certificate.ts';
import {
  type DerValue,
  decodeAll,
  encode,
  encodeObjectId,
  encodeTime,
  explicit,
  tags,
} from '../../../../agent/images/blobs/pieces/der.ts';
import { FUZZ_TIMEOUT, fuzzRuns } from '../../../framework/bombs/fuzz.ts';

const NOW_MS = Date.UTC(2030, 0, 1);
const { hostId, privateKey } = await newIdentity();
const certificate = new X509Certificate(makeCertificate(privateKey, NOW_MS).cert).raw;

/** Most lengths are close to one that needs another length byte. */
const lengths = fc.oneof(fc.nat(300), fc.constantFrom(127, 128, 255, 256, 65_535, 65_536));
const values = fc.record({
  tag: fc.nat(255).filter((tag) => (tag & 0x1f) !== 0x1f),
  content: fc.tuple(lengths, fc.nat(255)).map(([length, byte]) => Buffer.alloc(length, byte)),
});
/** Uniform bytes would rarely be a tag that is followed by a length that fits. */
const bytes = (maxLength: number) =>
  fc.array(fc.oneof(fc.constantFrom(0, 1, 2, 0x1f, 0x30, 0x7f, 0x80, 0x81, 0x82, 0x83, 0x84, 0xff), fc.nat(255)), {
    maxLength,
  });

const positions = fc.oneof(
  { arbitrary: fc.nat(certificate.length), weight: 9 },
  fc.constantFrom(0, certificate.length),
);
/** An insertion is noise, or a valid value. */
const insertions = fc.oneof(
  bytes(4),
  bytes(2).map((list) => [...encode(tags.octetString, Buffer.from(list))]),
);
/** A real certificate in which up to three ranges of bytes are removed, added or replaced. */
const mutations = fc
  .array(fc.tuple(positions, fc.nat(4), insertions), { minLength: 1, maxLength: 3 })
  .map((edits) =>
    Buffer.from(edits.reduce((all, [at, count, added]) => all.toSpliced(at, count, ...added), [...certificate])),
  );

/** Decodes every level, and checks that each accepted input is the one encoding of its values. Tags with the bit 0x20 have children. */
function expectCanonical(input: Buffer): void {
  const decoded = decodeAll(input);
  if (decoded === undefined) return;
  expect(Buffer.concat(decoded.map(({ tag, content }) => encode(tag, content))).toString('hex')).toBe(
    input.toString('hex'),
  );
  for (const { tag, content } of decoded) if (tag & 0x20) expectCanonical(content);
}

describe('the decoder', FUZZ_TIMEOUT, () => {
  it('returns what was encoded, and refuses it if it is cut short', async () => {
    const property = fc.property(fc.array(values, { minLength: 1, maxLength: 4 }), fc.nat(), (list, cut) => {
      const encoded = list.map(({ tag, content }) => encode(tag, content));
      // The input is a view into a larger buffer, as network data is.
      const input = Buffer.concat([Buffer.of(0), ...encoded]).subarray(1);
      const textOf = ({ tag, content }: Omit<DerValue, 'raw'>) => `${tag} ${content.toString('hex')}`;
      expect(decodeAll(input)?.map(textOf)).toEqual(list.map(textOf));
      const lastBytes = encoded.at(-1)?.length ?? 0;
      expect(decodeAll(input.subarray(0, -1 - (cut % (lastBytes - 1))))).toBeUndefined();
    });
    await fc.assert(property, fuzzRuns(200));
  });

  it('never throws, and accepts only the shortest encoding of a value', async () => {
    const inputs = fc.oneof(
      bytes(8).map((list) => Buffer.from(list)),
      mutations,
    );
    await fc.assert(fc.property(inputs, expectCanonical), fuzzRuns(5_000));
  });
});

describe('a mutated certificate', FUZZ_TIMEOUT, () => {
  it('never throws, and proves no host', async () => {
    const property = fc.property(mutations, (input) => {
      expect(hostOfCertificate(input, NOW_MS)).toBe(input.equals(certificate) ? hostId : undefined);
    });
    await fc.assert(property, fuzzRuns(1_000));
  });
});

describe('OpenSSL reads what the encoder writes', FUZZ_TIMEOUT, () => {
  const sequence = (...parts: Buffer[]) => encode(tags.sequence, ...parts);
  const spki = generateKeyPairSync('ed25519').publicKey.export({ format: 'der', type: 'spki' });

  /** Parses an unsigned certificate that has the name as its subject, the time as its start, and the ID as its extended key usage. */
  function parse({ name = 'a', atMs = NOW_MS, objectId = '1.2.3' }): X509Certificate {
    const algorithm = sequence(encodeObjectId('1.3.101.112'));
    const subject = sequence(
      encode(tags.set, sequence(encodeObjectId('2.5.4.3'), encode(tags.utf8String, Buffer.from(name)))),
    );
    const usage = sequence(encodeObjectId('2.5.29.37'), encode(tags.octetString, sequence(encodeObjectId(objectId))));
    const toBeSigned = sequence(
      encode(explicit(0), encode(tags.integer, Buffer.of(2))),
      encode(tags.integer, Buffer.of(1)),
      algorithm,
      subject,
      sequence(encodeTime(atMs), encodeTime(NOW_MS)),
      subject,
      spki,
      encode(explicit(3), sequence(usage)),
    );
    return new X509Certificate(sequence(toBeSigned, algorithm, encode(tags.bitString, Buffer.alloc(65))));
  }

  it('for content of any length', async () => {
    const property = fc.property(lengths, (length) => {
      expect(parse({ name: 'a'.repeat(length) }).subject).toBe(`CN=${'a'.repeat(length)}`);
    });
    await fc.assert(property, fuzzRuns(200));
  });

  it('for any object identifier', async () => {
    // Only below the first arc 2 can the second be 40 or more.
    const starts = fc.oneof(fc.tuple(fc.nat(1), fc.nat(39)), fc.tuple(fc.constant(2), fc.nat(100_000)));
    const property = fc.property(starts, fc.array(fc.maxSafeNat(), { maxLength: 6 }), (start, rest) => {
      const objectId = [...start, ...rest].join('.');
      expect(parse({ objectId }).keyUsage).toEqual([objectId]);
    });
    await fc.assert(property, fuzzRuns(300));
  });

  it('for any time, to the second', async () => {
    const between = (from: number, to: number) => fc.integer({ min: Date.UTC(from, 0), max: Date.UTC(to, 0) - 1 });
    const times = fc.oneof(between(1900, 1950), between(1950, 2050), between(2050, 10_000));
    const property = fc.property(times, (atMs) => {
      expect(parse({ atMs }).validFromDate.getTime()).toBe(Math.floor(atMs / 1_000) * 1_000);
    });
    await fc.assert(property, fuzzRuns(300));
  });
});
