import type { RegistryAccess } from '../registry-backend.ts';
import type { Exchange } from './exchange.ts';
import { linkTo, pageOf } from './pages.ts';
import type { Parts } from './parts.ts';
import { notAllowed } from './registry-error.ts';

/** Handles `GET /v2/_catalog`, an extension of the Docker registry that is not in the OCI spec. */
export async function serveCatalog(
  exchange: Exchange,
  query: URLSearchParams,
  access: RegistryAccess,
  parts: Parts,
): Promise<void> {
  if (!exchange.isRead) throw notAllowed('GET, HEAD');
  const page = pageOf(query);
  const found = await parts.backend.repositories({ ...page, access });
  const repositories = found.repositories.slice(0, page.count);
  const last = repositories.at(-1);
  const next = new URLSearchParams({ n: String(page.count), last: last ?? '' });
  const hasNext = found.hasMore && last !== undefined;
  exchange.sendJson({ repositories }, hasNext ? linkTo(`/v2/_catalog?${next}`) : {});
}
