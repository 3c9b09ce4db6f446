/** Renders the `/etc/resolv.conf` of containers from the host's own. A second name server would deny the names of services. */
export function renderResolvConf(gateway: string, hostResolvConf: string): string {
  const [, domains = ''] = [...hostResolvConf.matchAll(/^(?:search|domain)[ \t]+([^#;\n]*)/gm)].at(-1) ?? [];
  const search = domains.split(/\s+/).filter((domain) => /^\w[\w.-]*$/.test(domain));
  // With ndots:0, `db` is looked up as it is first, so a host named `db` in a search domain cannot shadow the service.
  const lines = [
    `nameserver ${gateway}`,
    ...(search.length > 0 ? [`search ${search.join(' ')}`] : []),
    'options ndots:0',
  ];
  return `${lines.join('\n')}\n`;
}
