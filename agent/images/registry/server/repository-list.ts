import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { HandlerDeps } from './handler-deps.ts';
import { linkTo, pageOf } from './pages.ts';
import { notAllowed } from './registry-error.ts';
import type { RequestContext } from './request-context.ts';

/** Handles `GET /v2/_catalog`, an extension of the Docker registry that is not in the OCI spec. */
export async function serveRepositoryList(
  context: RequestContext,
  query: URLSearchParams,
  actor: Actor,
  deps: HandlerDeps,
): Promise<void> {
  if (!context.isRead) throw notAllowed('GET, HEAD');
  const page = pageOf(query);
  const found = await deps.backend.repositories({ ...page, actor });
  const repositories = found.repositories.slice(0, page.count);
  const last = repositories.at(-1);
  const next = new URLSearchParams({ n: String(page.count), last: last ?? '' });
  const hasNext = found.hasMore && last !== undefined;
  context.sendJson({ repositories }, hasNext ? linkTo(`/v2/_catalog?${next}`) : {});
}
