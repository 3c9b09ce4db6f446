/** Whether a URL has a DNS name that a client can open, as opposed to an IP address or a wildcard. */
const hasName = (url: string): boolean => !/^\w+:\/\/(\[|\*|[\d.]+([:/]|$))/.test(url);

/** Checks whether visitors can open a URL by a DNS name. They cannot open that of an internal route. */
export const isSiteUrl = (url: string): boolean =>
  /^https?:/.test(url) && hasName(url) && !/^http:\/\/[^/]+\.internal:\d+$/.test(url);

/** Sorts the URLs that visitors can open by a DNS name before the others. */
export const sitesFirst = (urls: readonly string[]): string[] =>
  urls.toSorted((a, b) => Number(isSiteUrl(b)) - Number(isSiteUrl(a)));

/** Returns the URL to show where there is space for only one. It prefers HTTPS, and then a DNS name to an IP address. */
export function mainUrl({ urls }: { readonly urls: readonly string[] }): string | undefined {
  const secure = urls.filter((url) => url.startsWith('https:'));
  return secure.find(hasName) ?? secure[0] ?? sitesFirst(urls)[0];
}

/** Sorts the routes that the user gave a name before the others, and TLS routes first. */
export const namedFirst = <T extends { readonly host?: string; readonly protocol?: string }>(
  routes: readonly T[],
): T[] =>
  routes.toSorted(
    (a, b) =>
      Number(a.host === undefined) - Number(b.host === undefined) ||
      Number(b.protocol === 'tls') - Number(a.protocol === 'tls'),
  );

/** Returns the URL to open after a deploy. That of an IP address is plain HTTP, because no certificate is valid for it. */
export const urlToOpen = ({ urls }: { readonly urls: readonly string[] }): string | undefined =>
  urls.some(hasName) ? mainUrl({ urls }) : urls[0];

/** Keeps the URL to open of each name and path, and of each port. The others differ only in HTTPS, or in the host that they ask. */
export function distinctUrls(urls: readonly string[]): string[] {
  const keyOf = (url: string) => url.replace(/^https:/, 'http:').replace(/\/\/(\[.*\]|[\d.]+)(?=[:/]|$)/, '//');
  return [...Map.groupBy(urls, keyOf).values()].flatMap((same) => urlToOpen({ urls: same }) ?? []);
}
