import Type, { type Static, type TSchema } from 'typebox';
import { Check } from 'typebox/value';
import { msg } from '../../../../protocol/messages/message.ts';
import { CLOUDFLARE_TTL_SECONDS } from '../../../../protocol/traffic/dns-ttl.ts';
import { anyAddress } from '../../../foundation/access/http-client.ts';
import { sendJson } from '../../../foundation/access/send-json.ts';
import { parseProof, proofOf, withParents, type ZoneEntry } from './core/plan-changes.ts';
import { type DnsProvider, ProviderError } from './dns-provider.ts';

const API_URL = 'https://api.cloudflare.com/client/v4';
const PAGE_ITEMS = 1_000;
const PAGES_MAX = 50;
/** Cloudflare blocks a user for five minutes after too many requests. */
const PAUSE_MS = { least: 1_000, usual: 300_000, most: 3_600_000 };
const REASON_LENGTH_MAX = 200;

const Id = Type.String({ pattern: '^\\w{1,64}$' });
const Zones = Type.Object({ result: Type.Array(Type.Object({ id: Id, name: Type.String() })) });
const Page = Type.Object({
  result: Type.Array(
    Type.Object({
      id: Id,
      name: Type.String(),
      type: Type.String(),
      content: Type.Optional(Type.String()),
      proxied: Type.Optional(Type.Boolean()),
      comment: Type.Optional(Type.Union([Type.String(), Type.Null()])),
    }),
  ),
  result_info: Type.Object({ total_count: Type.Integer() }),
});
const Failure = Type.Object({ errors: Type.Array(Type.Object({ message: Type.String() })) });

/** Uses Cloudflare's REST API. The proof of ownership is each record's comment, so it does not count against the record quota. */
export function cloudflare(
  proxies: Readonly<Record<string, string | undefined>>,
  apiUrl = API_URL,
): DnsProvider<{ readonly secret: string }> {
  const { host: server } = new URL(apiUrl);
  const unavailable = (reason: string) =>
    new ProviderError('host-unreachable', msg('dns-sync.unreachable', { server, reason }));
  const invalid = () => new ProviderError('host-unreachable', msg('dns-sync.invalid-response', { server }));

  async function send<S extends TSchema>(token: string, path: string, schema: S, signal: AbortSignal, body?: object) {
    const request = { url: new URL(apiUrl + path), resolve: anyAddress, body, proxies, unavailable };
    const headers = { authorization: `Bearer ${token}` };
    const { status, ...response } = await sendJson({ ...request, headers }, signal);
    if (status === 200 && Object(response.body).success === true) {
      if (!Check(schema, response.body)) throw invalid();
      return response.body as Static<S>;
    }
    const errors = Check(Failure, response.body) ? response.body.errors.map(({ message }) => message) : [];
    const reason = [`HTTP ${status}`, ...errors].join(', ').replaceAll(token, '***').slice(0, REASON_LENGTH_MAX);
    if (status === 429) {
      const askedMs = Number(response.headers['retry-after']) * 1_000 || PAUSE_MS.usual;
      const pauseMs = Math.min(Math.max(askedMs, PAUSE_MS.least), PAUSE_MS.most);
      throw new ProviderError('rate-limited', msg('dns-sync.rate-limited', { server }), pauseMs);
    }
    if (body && (status === 400 || status === 404 || status === 409))
      throw new ProviderError('conflict', msg('dns-sync.change-refused', { reason }));
    if (status >= 400 && status < 500)
      throw new ProviderError('invalid-request', msg('dns-sync.token-refused', { reason }));
    throw unavailable(reason);
  }

  async function readRecords(token: string, zone: { id: string; name: string }, signal: AbortSignal) {
    const found = new Map<string, ZoneEntry>();
    const totals = new Set<number>();
    for (let page = 1; page <= PAGES_MAX; page++) {
      const path = `/zones/${zone.id}/dns_records?per_page=${PAGE_ITEMS}&page=${page}`;
      const { result, result_info } = await send(token, path, Page, signal);
      for (const record of result) found.set(record.id, entryOf(record));
      // If the zone changes between two pages, records can move to a page that has been read.
      if (totals.add(result_info.total_count).size > 1) break;
      if (found.size === result_info.total_count)
        return [...found.values()].filter(({ name, type }) => type !== 'NS' || name !== zone.name);
      if (result.length === 0) break;
    }
    throw invalid();
  }

  return {
    async read({ secret }, zone, signal) {
      for (const name of withParents(zone).slice(0, -1)) {
        const { result } = await send(secret, `/zones?${new URLSearchParams({ name })}`, Zones, signal);
        const found = result.find((each) => each.name === name);
        if (found !== undefined) return { id: found.id, entries: await readRecords(secret, found, signal) };
      }
      throw new ProviderError('invalid-request', msg('dns-sync.zone-unknown', { zone }));
    },

    async apply({ secret }, zone, changes, signal) {
      const deletes = changes.flatMap(({ remove }) => remove).map(({ id }) => ({ id }));
      const posts = changes.flatMap(({ add }) => add).map(recordOf);
      await send(secret, `/zones/${zone.id}/dns_records/batch`, Type.Unknown(), signal, { deletes, posts });
    },
  };
}

function entryOf({ id, name, type, content = '', proxied, comment }: Static<typeof Page>['result'][number]): ZoneEntry {
  const value = content.replace(/^"|"$/g, '');
  const proof = parseProof(comment ?? '');
  const owner = proof?.value === value ? proof.owner : undefined;
  return { id, name: name.toLowerCase(), type, value, owner, isProxied: proxied };
}

function recordOf(entry: ZoneEntry) {
  const { name, type, value, isProxied: proxied = false } = entry;
  const content = type === 'TXT' ? `"${value}"` : value;
  // Proxied records must have the TTL 1, which means automatic.
  return { name, type, content, proxied, ttl: proxied ? 1 : CLOUDFLARE_TTL_SECONDS, comment: proofOf(entry) };
}
