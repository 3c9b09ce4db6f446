import { randomBytes, scrypt, timingSafeEqual } from 'node:crypto';
import { KeyedQueue } from '../lib/keyed-queue.ts';
import { Limiter } from '../lib/limiter.ts';

/** One of the equivalent settings in the OWASP Password Storage Cheat Sheet. It needs 32 MiB, which is returned to the system. */
const cost = { N: 2 ** 15, r: 8, p: 3, maxmem: 64 * 1024 ** 2 };
const SCHEME = 'scrypt-15-8-3';
const KEY_BYTES = 32;
const WAITING_MAX = 16;

/** Hashes and verifies passwords, one at a time, so that a flood takes one core and one of the threads that LevelDB also uses. */
export class Passwords {
  readonly #limiter = new Limiter(1, WAITING_MAX);
  /** Each client address has one place in the limiter's queue, so addresses take turns. */
  readonly #byAddress = new KeyedQueue(WAITING_MAX);

  /** Returns `scheme$salt$key`. @throws ShoalError rate-limited */
  async hash(password: string, address: string): Promise<string> {
    const salt = randomBytes(16).toString('base64url');
    return [SCHEME, salt, (await this.#derive(password, salt, address)).toString('base64url')].join('$');
  }

  /** Checks a password. It takes equally long without a hash, so the timing does not reveal which users exist. */
  async verify(password: string, hash: string, address: string): Promise<boolean> {
    const [scheme, salt = '', key = ''] = hash.split('$');
    const offered = await this.#derive(password, salt, address);
    const known = Buffer.from(key, 'base64url');
    return scheme === SCHEME && known.length === KEY_BYTES && timingSafeEqual(known, offered);
  }

  #derive(password: string, salt: string, address: string): Promise<Buffer> {
    const derive = () =>
      new Promise<Buffer>((resolve, reject) => {
        scrypt(password.normalize('NFKC'), salt, KEY_BYTES, cost, (error, key) =>
          error === null ? resolve(key) : reject(error),
        );
      });
    return this.#byAddress.run(address, () => this.#limiter.run(derive));
  }
}
