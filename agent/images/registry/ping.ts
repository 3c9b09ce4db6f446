import type { Exchange } from './exchange.ts';
import { notAllowed } from './registry-error.ts';

/** Handles `GET /v2/`, which clients use to detect a registry and to check their credentials. */
export function servePing(exchange: Exchange): void {
  if (!exchange.isRead) throw notAllowed('GET, HEAD');
  exchange.sendJson({});
}
