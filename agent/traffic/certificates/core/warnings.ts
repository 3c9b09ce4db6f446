import { isUnderLocalhost } from '../../../../protocol/foundation/localhost.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { type CertificateWarning, certificateLimits } from '../../../../protocol/schemas/traffic/certificate.ts';
import { automaticFor, type Inventory, isExpired, uploadFor } from './inventory.ts';
import { baseNameOf, isPublicName, isWildcard, wildcardOf } from './names.ts';
import { dnsZoneOf, orderOf, renewAtMs, sharesWildcard } from './renewal.ts';

/** A renewal that is due has started by then. */
const OVERDUE_MS = 3_600_000;

/** Returns why ACME does not order a name, although it is enabled. */
export function whyNotOrdered(inventory: Inventory, name: string): Message | undefined {
  if (!isPublicName(name, inventory.acme?.directory)) return msg('certificates.private-name');
  if (!isWildcard(name) || dnsZoneOf(inventory, name) || orderOf(inventory, name)) return undefined;
  const domain = baseNameOf(name);
  const dnsZone = inventory.dnsZones[0]?.name;
  if (dnsZone === undefined) return msg('certificates.wildcard-needs-dns-zone', { domain });
  return msg('certificates.wildcard-needs-cname', { domain, dnsZone });
}

/** Returns why a name has no trusted certificate, or is about to lose it. The name does not need to have a route yet. */
export function warningOf(inventory: Inventory, name: string): CertificateWarning | undefined {
  // Browsers treat plain HTTP under `.localhost` as secure.
  if (isUnderLocalhost(name) || uploadFor(inventory, name) !== undefined) return undefined;
  const warning = (kind: CertificateWarning['kind'], message: Message) => ({
    name,
    kind,
    ...toDetail(message, certificateLimits.warningLength),
  });
  const served = automaticFor(inventory, name);
  const order = orderOf(inventory, sharesWildcard(inventory, name) ? wildcardOf(name) : name);
  const reason = order?.detail ? fromDetail(order) : undefined;
  if (served?.source === 'acme' && !isExpired(served, inventory.nowMs)) {
    // A wildcard that has lost its DNS zone or its CNAME makes no attempt, so no order has the reason.
    const isOverdue = isWildcard(name) && inventory.acme && inventory.nowMs > renewAtMs(served) + OVERDUE_MS;
    const cause = reason ?? (isOverdue ? whyNotOrdered(inventory, name) : undefined);
    const { notAfter } = served;
    return cause && warning('renewal-failed', msg('certificates.renewal-failed', { notAfter, reason: cause }));
  }
  const obstacle =
    inventory.acme === undefined && isPublicName(name)
      ? msg('certificates.acme-needed')
      : whyNotOrdered(inventory, name);
  if (obstacle !== undefined) return warning('not-ordered', msg('certificates.uses-mesh-ca', { reason: obstacle }));
  if (reason === undefined) return warning('pending', msg('certificates.order-pending'));
  return warning('order-failed', msg('certificates.uses-mesh-ca', { reason }));
}
