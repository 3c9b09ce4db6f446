/** How long resolvers may keep an address of a DNS zone. It is not beside the schemas, which `shoal-network` does not load. */
export const DNS_TTL_SECONDS = 30;

/** How long resolvers may remember that the mesh's name servers lack a record, and keep a challenge. A new one is then seen quickly. */
export const SHORT_TTL_SECONDS = 5;

/** The TTL of records at Cloudflare, which accepts no shorter one outside its Enterprise plan. */
export const CLOUDFLARE_TTL_SECONDS = 60;
