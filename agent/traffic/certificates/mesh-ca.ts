import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type {
  AuthorityRecord,
  IssuedRecord,
  StoredCertificate,
} from '../../../protocol/schemas/traffic/certificate.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { authoritiesOf, type Inventory, keyPurposes } from './core/inventory.ts';
import { isAuthorityDue, needsMeshCertificate, obsoleteKeys } from './core/renewal.ts';
import { encryptKey, type KeyedCertificate } from './pem.ts';
import { AUTHORITY_STEWARD_KEY, authorityRecords, issuedRecords, stewardKeyOf } from './records.ts';
import type { Signer, Validity } from './signer.ts';

const DAY_MS = 86_400_000;
/** No renewal reaches the copies that browsers and Docker have, so the first certificate must outlive them. */
const AUTHORITY_LIFETIME_MS = 100 * 365 * DAY_MS;
const CERTIFICATE_LIFETIME_MS = 90 * DAY_MS;
/** Certificates are backdated, so that a client whose clock is behind accepts them. */
const BACKDATE_MS = DAY_MS;

export interface MeshCaDeps extends Pick<CatalogServices, 'cipher' | 'commands' | 'steward'> {
  readonly hostId: HostId;
  readonly signer: Signer;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
  readonly inventory: () => Inventory;
}

/** Creates the mesh's CA, and issues certificates with it. */
export class MeshCa {
  readonly #deps: MeshCaDeps;

  constructor(deps: MeshCaDeps) {
    this.#deps = deps;
  }

  /** Returns the CA. If this member knows none, it proposes one to the steward, which keeps the first. @throws ShoalError */
  async authority(signal: AbortSignal): Promise<AuthorityRecord> {
    const { inventory, commands, events, hostId } = this.#deps;
    const known = inventory().authority;
    if (known !== undefined) return known;
    const { id, stored } = await this.generate();
    const actor = { id: hostId, role: 'admin' } as const;
    const { isNew } = await commands.run({ kind: 'ca.create', id, stored }, { actor, signal });
    if (isNew) events.record({ kind: 'ca.created', message: msg('certificates.authority-created') });
    const { authority } = inventory();
    if (authority === undefined) throw new ShoalError('not-ready', msg('certificates.not-ready'));
    return authority;
  }

  /** Generates a CA without storing it. */
  async generate(): Promise<{ id: string; stored: StoredCertificate }> {
    const { signer, cipher, clock } = this.#deps;
    const id = Array.from({ length: 16 }, () => Math.floor(clock.random() * 16).toString(16)).join('');
    const proposed = await signer.createAuthority(`Shoal CA ${id}`, this.#validity(AUTHORITY_LIFETIME_MS));
    const stored = encryptKey(proposed, cipher, keyPurposes.authority);
    return { id, stored };
  }

  /** Signs a server certificate without storing it. */
  sign(authority: AuthorityRecord, name: string, aliases: readonly string[] = []): Promise<KeyedCertificate> {
    const { signer, cipher } = this.#deps;
    const keyPem = cipher.decrypt(authority.encryptedKey, keyPurposes.authority);
    return signer.issue({ ...authority, keyPem }, name, this.#validity(CERTIFICATE_LIFETIME_MS), aliases);
  }

  /** Issues or renews the certificate of a name, and deletes its obsolete records. */
  async reconcile(name: string, signal: AbortSignal): Promise<void> {
    const { inventory, steward } = this.#deps;
    if (needsMeshCertificate(inventory(), name)) await this.#issue(name, signal);
    const deletions = () => obsoleteKeys(inventory(), name).map((key) => ({ key, value: undefined }));
    await steward.change(stewardKeyOf(name), deletions);
  }

  async #issue(name: string, signal: AbortSignal): Promise<void> {
    const { cipher, steward, clock } = this.#deps;
    const authority = await this.authority(signal);
    const certificate = await this.sign(authority, name);
    const value: IssuedRecord = {
      name,
      source: 'mesh-ca',
      issuedBy: authority.id,
      issuedAt: new Date(clock.nowMs()).toISOString(),
      ...encryptKey(certificate, cipher, keyPurposes.certificate(name)),
    };
    await steward.change(stewardKeyOf(name), () => [{ key: issuedRecords.key('mesh-ca', name), value }]);
  }

  /** Extends the CA in the last 20 years of its lifetime, or after it. It keeps its key, so its certificates and its clients are not affected. */
  async renewAuthority(): Promise<void> {
    const { inventory, signer, cipher, steward, events } = this.#deps;
    const { authority, nowMs } = inventory();
    if (authority === undefined || !isAuthorityDue(authority, nowMs)) return;
    const keyPem = cipher.decrypt(authority.encryptedKey, keyPurposes.authority);
    // A clock that is ahead must not make the CA invalid for the present.
    const validity = { ...this.#validity(AUTHORITY_LIFETIME_MS), notBeforeMs: Date.parse(authority.notBefore) };
    const { certPem, notAfter } = await signer.renewAuthority({ ...authority, keyPem }, validity);
    const key = authorityRecords.key(authority.id);
    await steward.change(AUTHORITY_STEWARD_KEY, () => {
      // The CA may have been replaced meanwhile, or its key encrypted again.
      const current = inventory().view.get(key);
      return current ? [{ key, value: { ...current, certPem, notAfter } }] : [];
    });
    events.record({ kind: 'ca.renewed', message: msg('certificates.authority-renewed', { notAfter }) });
  }

  async removeNewerAuthorities(): Promise<void> {
    const { steward, inventory, events } = this.#deps;
    const [winner, ...losers] = authoritiesOf(inventory().view);
    if (winner === undefined || losers.length === 0) return;
    const deletions = losers.map(({ id }) => ({ key: authorityRecords.key(id), value: undefined }));
    await steward.change(AUTHORITY_STEWARD_KEY, () => deletions);
    const params = { winner: winner.issuer, losers: losers.map(({ issuer }) => issuer) };
    events.record({ kind: 'ca.conflict', message: msg('certificates.authority-conflict', params) });
  }

  #validity(lifetimeMs: number): Validity {
    const notBeforeMs = this.#deps.clock.nowMs() - BACKDATE_MS;
    return { notBeforeMs, notAfterMs: notBeforeMs + lifetimeMs };
  }
}
