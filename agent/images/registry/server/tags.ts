import { upstreamOf } from '../../../../protocol/image-reference.ts';
import type { HandlerDeps } from './handler-deps.ts';
import { linkTo, pageOf } from './pages.ts';
import { notAllowed, RegistryError } from './registry-error.ts';
import type { RequestContext } from './request-context.ts';
import { type Name, pathIn } from './route.ts';
import { serveUpstreamList } from './upstream-lists.ts';

/** Handles `GET /v2/<name>/tags/list`. */
export async function serveTags(
  context: RequestContext,
  name: Name,
  query: URLSearchParams,
  deps: HandlerDeps,
): Promise<void> {
  if (!context.isRead) throw notAllowed('GET, HEAD');
  if (upstreamOf(name.repository) !== undefined) {
    return serveUpstreamList(context, { name, path: 'tags/list', mediaType: 'application/json' }, query, deps);
  }
  const page = pageOf(query);
  const found = await deps.backend.tags(name.repository, page);
  if (found === undefined) throw new RegistryError(404, 'NAME_UNKNOWN', 'Repository not found.');
  const tags = found.tags.slice(0, page.count);
  const last = tags.at(-1);
  const next =
    found.hasMore && last !== undefined ? pathIn(name, 'tags/list', { n: String(page.count), last }) : undefined;
  context.sendJson({ name: name.requested, tags }, next === undefined ? {} : linkTo(next));
}
