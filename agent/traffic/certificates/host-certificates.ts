import type { Clock } from '../../foundation/lib/clock.ts';
import type { TlsCertificates, TlsKeyPair, TlsSource } from '../../foundation/lib/tls-source.ts';
import type { MeshCa } from './mesh-ca.ts';

/** The result is reused for this long, so that a flood of connections causes no other work than its handshakes. */
const CACHE_MS = 1_000;
const RENEW_AFTER_MS = 86_400_000;

export interface HostCertificatesDeps {
  readonly meshCa: Pick<MeshCa, 'authority' | 'sign'>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** The names and addresses of this host. */
  readonly names: () => readonly string[];
  /** The uploaded or ACME certificate for the console's name. */
  readonly named: () => TlsCertificates['named'];
}

/** Issues this host's certificate for the API and the registry. Its private key exists only in this process. */
export class HostCertificates implements TlsSource {
  readonly #deps: HostCertificatesDeps;
  #cached: Promise<TlsCertificates> | undefined;
  #cachedUntilMs = 0;
  #issued: { readonly subject: string; readonly atMs: number; readonly pair: TlsKeyPair } | undefined;

  constructor(deps: HostCertificatesDeps) {
    this.#deps = deps;
  }

  certificates(): Promise<TlsCertificates> {
    const { clock } = this.#deps;
    if (this.#cached !== undefined && clock.monotonicMs() < this.#cachedUntilMs) return this.#cached;
    this.#cachedUntilMs = Number.POSITIVE_INFINITY;
    this.#cached = this.#select().finally(() => {
      this.#cachedUntilMs = clock.monotonicMs() + CACHE_MS;
    });
    return this.#cached;
  }

  async #select(): Promise<TlsCertificates> {
    const { meshCa, clock, signal, names } = this.#deps;
    const authority = await meshCa.authority(signal);
    const [name = 'localhost', ...aliases] = names();
    const subject = [authority.id, authority.notAfter, name, ...aliases].join();
    const atMs = clock.nowMs();
    if (this.#issued?.subject !== subject || Math.abs(atMs - this.#issued.atMs) >= RENEW_AFTER_MS) {
      const { certPem, keyPem } = await meshCa.sign(authority, name, aliases);
      // The chain includes the CA, so that a new client can compare its fingerprint and pin it.
      this.#issued = { subject, atMs, pair: { cert: certPem + authority.certPem, key: keyPem } };
    }
    const named = this.#deps.named();
    return { host: this.#issued.pair, ...(named === undefined ? {} : { named }) };
  }
}
