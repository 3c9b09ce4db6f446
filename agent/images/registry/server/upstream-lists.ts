import type { ListPath } from '../upstream/upstream.ts';
import { checkDocument } from './engine-content.ts';
import type { HandlerDeps } from './handler-deps.ts';
import { linkTo } from './pages.ts';
import type { RequestContext } from './request-context.ts';
import { type Name, pathIn } from './route.ts';

interface Listed {
  readonly name: Name;
  readonly path: ListPath;
  readonly mediaType: string;
}

/**
 * Proxies a tag or referrers list from an upstream registry, because the mesh knows only the images pulled through it. If
 * the upstream returns 404 for referrers, clients fall back to a tag (distribution spec, "Referrers Tag Schema").
 */
export async function serveUpstreamList(
  context: RequestContext,
  { name, path, mediaType }: Listed,
  query: URLSearchParams,
  { backend }: HandlerDeps,
): Promise<void> {
  const requested = new URLSearchParams(query);
  requested.delete('ns');
  const { bytes, next } = await backend.upstreamList(name.repository, path, requested.toString(), context.signal);
  checkDocument(context, bytes);
  const link = next === undefined ? {} : linkTo(pathIn(name, path, Object.fromEntries(new URLSearchParams(next))));
  context.send(200, { 'Content-Type': mediaType, ...link }, bytes);
}
