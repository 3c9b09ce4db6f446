import { expect, it } from 'vitest';
import { keyIdOf, SecretCipher } from '../../../../agent/foundation/catalog/secret-cipher.ts';

const [first, second] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];

it('a rewrapped value needs only the new key, and text that imitates one is left alone', () => {
  const cipher = new SecretCipher(first);
  const imitation = `enc1${keyIdOf(first)}${'0'.repeat(80)}`;
  const json = JSON.stringify([cipher.encrypt('value', 'test'), imitation]);
  cipher.currentId = keyIdOf(second);
  expect(() => cipher.encrypt('value', 'test')).toThrow('has not received');
  cipher.add(second);
  const [encrypted, other] = JSON.parse(cipher.rewrap(json));
  expect(other).toBe(imitation);
  expect(new SecretCipher(second).decrypt(encrypted, 'test')).toBe('value');
  expect(() => new SecretCipher(first).decrypt(encrypted, 'test')).toThrow();
});

it('a value without a header is refused', () => {
  expect(() => new SecretCipher(first).decrypt(btoa('value'), 'test')).toThrow('decrypt');
});
