/** How long resolvers may keep an address of a DNS zone. It is not beside the schemas, which `shoal-network` does not load. */
export const DNS_TTL_SECONDS = 30;
