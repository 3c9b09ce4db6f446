import { canOpen } from '../../traffic/network/display.ts';

/** Lists URLs, as links if a browser can open them. */
export const StackUrls = ({ urls }: { readonly urls: readonly string[] }) =>
  urls.length === 0 ? (
    <span class="muted">–</span>
  ) : (
    <ul class="wrap">
      {[...new Set(urls)].map((url) => (
        <li key={url}>
          {canOpen({}, url) ? (
            <a href={url} target="_blank" rel="noreferrer">
              {url}
            </a>
          ) : (
            url
          )}
        </li>
      ))}
    </ul>
  );
