import { expect, it } from 'vitest';
import { expiryOf } from '../../../../agent/health/notifications/core/incidents.ts';

it('warns 14 days before a certificate expires', () => {
  const certificate = { name: 'a', state: 'active', notBefore: '2026-01-01', notAfter: '2026-12-20' } as const;
  expect(expiryOf(certificate, Date.parse('2026-12-05'))).toBeUndefined();
  expect(expiryOf(certificate, Date.parse('2026-12-07'))?.kind).toBe('certificate.expiring');
});
