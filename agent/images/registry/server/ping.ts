import { notAllowed } from './registry-error.ts';
import type { RequestContext } from './request-context.ts';

/** Handles `GET /v2/`, which clients use to detect a registry and to check their credentials. */
export function servePing(context: RequestContext): void {
  if (!context.isRead) throw notAllowed('GET, HEAD');
  context.sendJson({});
}
