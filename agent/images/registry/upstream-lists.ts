import type { ListPath } from '../upstream/upstream.ts';
import type { Exchange } from './exchange.ts';
import { linkTo } from './pages.ts';
import type { Parts } from './parts.ts';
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
  exchange: Exchange,
  { name, path, mediaType }: Listed,
  query: URLSearchParams,
  { backend }: Parts,
): Promise<void> {
  const asked = new URLSearchParams(query);
  asked.delete('ns');
  const { bytes, next } = await backend.upstreamList(name.repository, path, asked.toString(), exchange.signal);
  const link = next === undefined ? {} : linkTo(pathIn(name, path, Object.fromEntries(new URLSearchParams(next))));
  exchange.send(200, { 'Content-Type': mediaType, ...link }, bytes);
}
