import { isAlive } from '../../../protocol/foundation/host-status.ts';
import type { SafeAction } from '../../../protocol/health/actions.ts';
import { fromDetail, msg, optionalMessage } from '../../../protocol/messages/message.ts';
import type { Route } from '../../../protocol/schemas/traffic/route.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';
import { hashHex } from '../../foundation/lib/core/hash.ts';
import type { RouteTable } from './core/route-table.ts';
import { isIngressHost } from './core/route-table.ts';

/** Finds the proxies that do not serve what they should. */
export function* findProxyProblems({ view }: CheckedState, { settings }: RouteTable): Generator<Finding> {
  const members = view.members();
  if (!members.some(({ labels }) => isIngressHost(settings, labels)))
    yield { kind: 'route.no-host', message: msg('ingress.no-host-selected') };
  for (const { hostId, name: host, record } of members.filter(({ status }) => isAlive(status))) {
    const { problem, skipped = [] } = record?.proxy ?? {};
    if (problem)
      yield {
        kind: 'host.proxy',
        hostId,
        message: msg('problems.host-proxy', { host }),
        evidence: fromDetail(problem),
      };
    for (const item of skipped.filter(({ kind }) => kind === 'certificate'))
      yield {
        kind: 'route.skipped',
        subject: item.id,
        message: fromDetail(item),
        next: { operation: 'listCertificates' },
      };
  }
}

/** Finds the routes that fail, are not served, lack a certificate or can be bypassed. All failing routes of an app are one problem. */
export function* findRouteProblems(routes: readonly Route[]): Generator<Finding> {
  for (const route of routes) {
    const { id, stack, app, problem, certificateWarning: certificate, warnings = [] } = route;
    const common = { stack, app, next: { operation: 'listRoutes', query: { stack, app } } } as const;
    const skipped = optionalMessage(route.state === 'conflict' ? route : route.endpointWarning);
    if (problem) yield { kind: 'route.failing', stack, app, message: fromDetail(problem) };
    if (skipped) yield { kind: 'route.skipped', key: id, ...common, message: skipped };
    for (const warning of warnings) {
      const next = (warning.next as SafeAction | undefined) ?? common.next;
      yield { kind: 'route.bypassed', key: hashHex(warning.detail), ...common, next, message: fromDetail(warning) };
    }
    if (certificate?.kind.endsWith('failed')) {
      const message = msg('problems.certificate-failed', { name: certificate.name });
      // A renewal is tried again for weeks, until the certificate is about to expire.
      const isPlanned = certificate.kind === 'renewal-failed';
      yield {
        kind: 'certificate.failed',
        key: certificate.name,
        stack,
        app,
        message,
        evidence: fromDetail(certificate),
        isPlanned,
      };
    }
  }
}
