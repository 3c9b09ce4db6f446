/** Whether a URL has a DNS name that a client can open, as opposed to an IP address or a wildcard. */
const hasName = (url: string): boolean => !/^\w+:\/\/(\[|\*|[\d.]+([:/]|$))/.test(url);

/** Returns the URL to show where there is space for only one. It prefers HTTPS, and then a DNS name to an IP address. */
export function mainUrl({ urls }: { readonly urls: readonly string[] }): string | undefined {
  const secure = urls.filter((url) => url.startsWith('https:'));
  return secure.find(hasName) ?? secure[0] ?? urls[0];
}
