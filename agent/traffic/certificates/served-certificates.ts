import { ShoalError } from '../../../protocol/errors.ts';
import type { IssuedRecord, UploadRecord } from '../../../protocol/schemas/traffic/certificate.ts';
import type { SecretCipher } from '../../foundation/catalog/secret-cipher.ts';
import type { Result } from '../../foundation/lib/controllers/controller.ts';
import { Emitter } from '../../foundation/lib/emitter.ts';
import type { Log } from '../../foundation/lib/log.ts';
import type { TlsCertificates } from '../../foundation/lib/tls-source.ts';
import type { CertificateSource, ServedCertificate } from './certificate-source.ts';
import {
  automaticFor,
  EXPIRY_MARGIN_MS,
  type Inventory,
  keyPurposes,
  selectServed,
  uploadFor,
} from './core/inventory.ts';
import { usesAcme } from './core/renewal.ts';
import { isSelfSigned } from './pem.ts';
import { acmeAccountRecord, orderRecords } from './records.ts';

export interface ServedCertificatesDeps {
  readonly inventory: () => Inventory;
  readonly cipher: Pick<SecretCipher, 'decrypt'>;
  readonly log: Log;
}

/** Keeps the decrypted certificates that this host's proxy should serve. */
export class ServedCertificates {
  readonly changed = new Emitter();
  readonly #deps: ServedCertificatesDeps;
  #current: ReturnType<CertificateSource['served']> = { certificates: [] };
  /** By certificate, so that a new mesh key does not interrupt it. Undefined if the key cannot be decrypted. */
  #decrypted = new Map<string, ServedCertificate | undefined>();

  constructor(deps: ServedCertificatesDeps) {
    this.#deps = deps;
  }

  get current(): ReturnType<CertificateSource['served']> {
    return this.#current;
  }

  /** Returns the uploaded or ACME certificate that is served for a name. */
  externalFor(name: string): TlsCertificates['named'] {
    const inventory = this.#deps.inventory();
    const issued = automaticFor(inventory, name);
    const record = uploadFor(inventory, name) ?? (issued?.source === 'acme' ? issued : undefined);
    const found = record && this.#decrypted.get(record.certPem);
    return found && { name, cert: found.certPem, key: found.keyPem };
  }

  /** Selects the certificates again, and emits `changed` if the result differs. Returns the delay until one expires. */
  refresh(): Result {
    const inventory = this.#deps.inventory();
    const known = this.#decrypted;
    const selected = selectServed(inventory);
    const endMs = selected.reduce((ms, { notAfter }) => Math.min(ms, Date.parse(notAfter)), Infinity);
    const result = { requeueAfterMs: endMs - EXPIRY_MARGIN_MS - inventory.nowMs };
    this.#decrypted = new Map(selected.map((each) => [each.certPem, known.get(each.certPem) ?? this.#decrypt(each)]));
    const certificates = [...this.#decrypted.values()].filter((certificate) => certificate !== undefined);
    const acmeThumbprint = inventory.acme && inventory.view.get(acmeAccountRecord.key())?.thumbprint;
    const isChallengePortNeeded = inventory.names.values().some((name) => usesAcme(inventory, name));
    const acmeTokens = inventory.view
      .listReadable(orderRecords.prefix())
      .flatMap(({ value }) => value.token ?? [])
      .sort();
    const before = this.#current;
    const isSame =
      isChallengePortNeeded === (before.isChallengePortNeeded ?? false) &&
      acmeThumbprint === before.acmeThumbprint &&
      acmeTokens.join() === (before.acmeTokens ?? []).join() &&
      certificates.length === before.certificates.length &&
      certificates.every((certificate, index) => certificate === before.certificates[index]);
    if (isSame) return result;
    this.#current = {
      certificates,
      isChallengePortNeeded,
      ...(acmeThumbprint === undefined ? {} : { acmeThumbprint }),
      ...(acmeTokens.length > 0 && { acmeTokens }),
    };
    this.changed.emit();
    return result;
  }

  #decrypt(record: UploadRecord | IssuedRecord): ServedCertificate | undefined {
    const { name, certPem, encryptedKey } = record;
    try {
      const keyPem = this.#deps.cipher.decrypt(encryptedKey, keyPurposes.certificate(name));
      if ('names' in record) return { names: record.names, certPem, keyPem, isTrusted: !isSelfSigned(certPem) };
      return { names: [name], certPem, keyPem, isTrusted: record.source === 'acme' };
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      this.#deps.log.warn({ error, name }, 'cannot decrypt the key of a certificate');
      return undefined;
    }
  }
}
