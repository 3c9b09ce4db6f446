import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { canOpen } from './display.ts';

/** Shows a URL of a route, as a link if a browser can open it. */
export const RouteUrl = ({ route, url }: { readonly route: Route; readonly url: string }) =>
  canOpen(route, url) ? (
    <a class="wrap" href={url} target="_blank" rel="noreferrer">
      {url}
    </a>
  ) : (
    <span class="wrap">{url}</span>
  );
