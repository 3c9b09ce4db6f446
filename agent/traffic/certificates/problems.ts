import { msg, optionalMessage } from '../../../protocol/messages/message.ts';
import type { Certificate } from '../../../protocol/schemas/traffic/certificate.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';

const EXPIRY_WARNING_MS = 14 * 86_400_000;

/** Returns when to warn: 14 days before expiry, or in the last sixth of a shorter lifetime, when renewal is overdue. */
export const warnAtMs = ({ notBefore, notAfter }: Pick<Certificate, 'notBefore' | 'notAfter'>): number =>
  Date.parse(notAfter) - Math.min(EXPIRY_WARNING_MS, (Date.parse(notAfter) - Date.parse(notBefore)) / 6);

/** Finds the certificates in use that expire soon. */
export const findExpiring = ({ nowMs }: CheckedState, certificates: readonly Certificate[]): Finding[] =>
  certificates
    .filter((certificate) => certificate.state === 'active' && nowMs >= warnAtMs(certificate))
    .map(({ name, notAfter, order }) => ({
      kind: 'certificate.expiring',
      subject: name,
      message: msg('problems.certificate-expiring', { name, notAfter }),
      evidence: optionalMessage(order),
    }));
