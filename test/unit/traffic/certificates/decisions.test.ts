import { describe, expect, it } from 'vitest';
import { listCertificates } from '../../../../agent/traffic/certificates/core/certificate-list.ts';
import { readInventory, selectServed } from '../../../../agent/traffic/certificates/core/inventory.ts';
import { isPublicName } from '../../../../agent/traffic/certificates/core/names.ts';
import {
  backOffMs,
  challengesFor,
  isOrderDue,
  needsMeshCertificate,
  obsoleteKeys,
} from '../../../../agent/traffic/certificates/core/renewal.ts';
import { warningOf } from '../../../../agent/traffic/certificates/core/warnings.ts';
import { issuedRecords, orderRecords } from '../../../../agent/traffic/certificates/records.ts';
import { type IssuedRecord, LETS_ENCRYPT_DIRECTORY } from '../../../../protocol/schemas/traffic/certificate.ts';
import { World } from '../../../framework/model-world.ts';

const NAME = 'shop.example.com';
const CA_ID = '0123456789abcdef';
const MINUTE_MS = 60_000;
const dayMs = (day: number) => Date.parse('2030-01-01T00:00:00Z') + day * 86_400_000;
const at = (day: number) => new Date(dayMs(day)).toISOString();
const stored = (label: string, lastDay: number) => ({
  certPem: label,
  encryptedKey: 'encrypted',
  issuer: 'CA',
  notBefore: at(0),
  notAfter: at(lastDay),
});

/** A catalog with a CA, in which ACME is enabled. */
class CertificateWorld extends World {
  constructor() {
    super();
    this.do({ kind: 'ca.create', id: CA_ID, stored: stored('ca', 9_000) });
    this.do({ kind: 'acme.put', email: 'ops@example.com', directory: LETS_ENCRYPT_DIRECTORY });
  }

  issued(source: IssuedRecord['source'], lastDay: number, issuedBy?: string, name = NAME): this {
    const issuer = issuedBy ?? (source === 'acme' ? LETS_ENCRYPT_DIRECTORY : CA_ID);
    const record = { name, source, issuedBy: issuer, issuedAt: at(0), ...stored(source, lastDay) };
    this.records.set(issuedRecords.key(source, name), record);
    return this;
  }

  uploaded(certificate: string, name: string, lastDay: number): this {
    this.do({ kind: 'certificate.put', certificate, names: [name], stored: stored(certificate, lastDay) });
    return this;
  }

  failed(retryDay: number, name = NAME): this {
    const settingsAt = this.on(0).acme?.updatedAt;
    const order = { name, settingsAt, attempts: 3, nextAttemptAt: at(retryDay), detail: 'refused' };
    this.records.set(orderRecords.key(name), order);
    return this;
  }

  on(day: number, names = [NAME]) {
    return readInventory(this, new Set(names), dayMs(day));
  }
}
const world = () => new CertificateWorld();

it.each([
  ['shop.example.com', true],
  ['internal.example.com', true],
  ['shop.latest', true],
  ['shop.internal', false],
  ['a.shop.local', false],
  ['shop.test', false],
  ['shop.lan', false],
  ['*.example.com', true],
  ['*.com', false],
  ['192.0.2.1', false],
  ['shop', false],
])('ACME can validate %s: %s', (name, expected) => {
  expect(isPublicName(name)).toBe(expected);
});

it('leaves reserved names to a private ACME server', () => {
  expect(isPublicName('shop.lan', 'https://ca.lan/directory')).toBe(true);
});

describe('with a zone', () => {
  const WILDCARD = '*.example.com';
  const dnsZones = [{ name: 'example.com', updatedAt: '1970-01-01T00:00:00.000Z' }];
  const on = (mesh: CertificateWorld, day: number, names = [NAME, WILDCARD]) => ({ ...mesh.on(day, names), dnsZones });
  const withWildcard = () => world().issued('mesh-ca', 200).issued('acme', 90, undefined, WILDCARD);

  it.each([
    ['is being ordered', on(world(), 0), false],
    ['cannot be issued', on(world().failed(2, WILDCARD), 0), true],
    ['fails to renew', on(withWildcard().failed(99, WILDCARD), 82), false],
    ['fails to renew in its last week', on(withWildcard().failed(99, WILDCARD), 84), true],
    ['has lost its route', on(withWildcard(), 1, [NAME]), true],
    ['has lost its zone', withWildcard().on(1, [NAME, WILDCARD]), true],
  ])('a name is ordered or not while its wildcard %s', (_, inventory, isDue) => {
    expect(isOrderDue(inventory, NAME)).toBe(isDue);
  });

  it('serves a wildcard that has lost its route until the name has its own certificate', () => {
    const served = (mesh: CertificateWorld) => selectServed(on(mesh, 1, [NAME])).map(({ name }) => name);
    expect(served(withWildcard())).toEqual([WILDCARD]);
    expect(served(withWildcard().issued('acme', 90))).toEqual([NAME]);
  });

  it('says why a wildcard that has lost its zone is not renewed', () => {
    expect(warningOf(withWildcard().on(59, [WILDCARD]), WILDCARD)).toBeUndefined();
    expect(warningOf(withWildcard().on(61, [WILDCARD]), WILDCARD)?.detail).toMatch(
      /renewal has failed.*needs a DNS zone/,
    );
  });

  it('prefers DNS-01 only for a new name whose zone has no problem', () => {
    expect(challengesFor(on(world(), 0, [NAME]), NAME, 'ready')).toEqual(['dns-01', 'http-01']);
    expect(challengesFor(on(world(), 0, [NAME]), NAME, 'doubtful')).toEqual(['http-01', 'dns-01']);
    expect(challengesFor(on(world().issued('acme', 90), 60, [NAME]), NAME, 'ready')).toEqual(['http-01', 'dns-01']);
  });
});

describe('precedence', () => {
  const all = world().issued('mesh-ca', 90).issued('acme', 60).uploaded('wildcard', '*.example.com', 30);

  it.each([
    [1, ['wildcard']],
    [30, ['acme']],
    [60, ['mesh-ca']],
    [90, []],
  ])('on day %i, %j is served', (day, expected) => {
    expect(selectServed(all.on(day)).map(({ certPem }) => certPem)).toEqual(expected);
  });

  it('does not let a wildcard cover two labels', () => {
    const served = selectServed(world().issued('mesh-ca', 90).uploaded('top', '*.com', 30).on(1));
    expect(served.map(({ certPem }) => certPem)).toEqual(['top', 'mesh-ca']);
  });

  it('prefers an exact upload, then the one that expires last, and the list says so', () => {
    const uploads = world()
      .issued('mesh-ca', 90)
      .uploaded('wildcard', '*.example.com', 400)
      .uploaded('old', NAME, 100)
      .uploaded('new', NAME, 200)
      .uploaded('other', 'example.org', 50)
      .uploaded('past', NAME, 1);
    expect(listCertificates(uploads.on(2)).map(({ name, state }) => `${name} ${state}`)).toEqual([
      'wildcard standby',
      'new active',
      'old standby',
      'other unused',
      'past expired',
      `${NAME} standby`,
    ]);
  });
});

describe('renewal', () => {
  it.each([
    ['no certificate', world().on(0), true],
    ['no route', world().on(0, []), false],
    ['before two thirds', world().issued('acme', 90).on(59.9), false],
    ['at two thirds', world().issued('acme', 90).on(60), true],
    ['a short-lived certificate at two thirds', world().issued('acme', 6).on(4), true],
    ['a certificate that was due when it was issued', world().issued('acme', 0.01).on(0.02), false],
    ['another directory', world().issued('acme', 90, 'https://staging.example').on(1), true],
    ['an upload', world().uploaded('own', NAME, 30).on(22), false],
    ['the last week of an upload', world().uploaded('own', NAME, 30).on(23), true],
    ['during a back-off', world().failed(2).on(1), false],
    ['after a back-off', world().failed(2).on(2), true],
  ])('an ACME order with %s', (_, inventory, isDue) => {
    expect(isOrderDue(inventory, NAME)).toBe(isDue);
  });

  it('ends a back-off on request, and stops when ACME is disabled', () => {
    const failing = world().failed(2);
    failing.do({ kind: 'acme.retry' });
    expect(isOrderDue(failing.on(1), NAME)).toBe(true);
    failing.do({ kind: 'acme.delete' });
    expect(isOrderDue(failing.on(3), NAME)).toBe(false);
  });

  it.each([
    ['only an ACME certificate', world().issued('acme', 90).on(1), true],
    ['a current one', world().issued('mesh-ca', 90).on(59), false],
    ['an old one', world().issued('mesh-ca', 90).on(60), true],
    ['one from another CA', world().issued('mesh-ca', 90, 'other').on(1), true],
  ])("a certificate from the mesh's CA with %s", (_, inventory, isNeeded) => {
    expect(needsMeshCertificate(inventory, NAME)).toBe(isNeeded);
  });

  it('backs off from 5 minutes to 6 hours, or as long as the server asks, up to a week', () => {
    expect([1, 2, 3, 7, 8, 5_000].map((attempts) => backOffMs(attempts) / MINUTE_MS)).toEqual([
      5, 10, 20, 320, 360, 360,
    ]);
    const asked = [1, 60, 1e9].map((minutes) => backOffMs(1, minutes * MINUTE_MS) / MINUTE_MS);
    expect(asked).toEqual([5, 60, 7 * 24 * 60]);
  });

  it('deletes only what has no route and has expired', () => {
    const full = world().issued('mesh-ca', 90).issued('acme', 60).failed(50).uploaded('own', NAME, 1);
    const keys = (day: number, names: string[]) => obsoleteKeys(full.on(day, names), NAME);
    expect(keys(100, [NAME])).toEqual([]);
    expect(keys(50, [])).toEqual([]);
    expect(keys(60, [])).toEqual([`certificates/acme/${NAME}`, `orders/${NAME}`]);
    expect(keys(90, [])).toHaveLength(3);
  });
});

describe('commands', () => {
  it('keep the first CA', () => {
    const second = world().do({ kind: 'ca.create', id: 'f'.repeat(16), stored: stored('second', 9_000) });
    expect(second).toMatchObject({ writes: [], primaryKey: `authorities/${CA_ID}` });
  });
});
