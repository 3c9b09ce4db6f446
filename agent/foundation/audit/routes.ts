import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import {
  AuditEntry,
  AuditMissingHosts,
  AuditVerification,
  auditFilters,
} from '../../../protocol/schemas/foundation/audit.ts';
import { Cursor, type Search } from '../../../protocol/schemas/foundation/audit-calls.ts';
import type { Actor } from '../catalog/core/permission.ts';
import { actorOf } from '../http/command.ts';
import { defineRoutes } from '../http/define-routes.ts';
import { resolveTime } from '../http/resolve-time.ts';
import { pageOf, pageQuery } from '../http/schemas.ts';
import type { AuditApi } from './api.ts';
import { csvHeader, csvLine } from './core/csv.ts';
import { cursorOf } from './core/search.ts';

const time = (which: string) =>
  Type.Optional(
    Type.String({
      pattern: '^(\\d{1,9}(ms|s|m|h|d)|\\d{4}-\\d\\d-\\d\\d(T[0-9:.]{5,15}(Z|[+-]\\d\\d:\\d\\d))?)$',
      description: `Only entries ${which} this time: RFC 3339, a UTC date, or a duration ago such as \`1h\`.`,
    }),
  );
const filters = { ...auditFilters, since: time('at or after'), until: time('before') };

export const auditRoutes = defineRoutes<AuditApi>('audit', (api, { platform, streams }) => {
  api.get('/v1/audit', {
    id: 'listAudit',
    needs: ['audit.read', 'team'],
    summary: 'Search the audit log',
    description: 'Searches the audit log of all hosts, newest first. Team admins get only the entries of their teams.',
    query: { ...filters, limit: pageQuery.limit, cursor: Type.Optional(Cursor) },
    config: { showsInternals: true },
    returns: Type.Object({ ...pageOf(AuditEntry).properties, missing: AuditMissingHosts }),
    handle: (request) => readPage(platform, searchOf(request.query), actorOf(request)),
  });

  api.get('/v1/audit/export', {
    id: 'exportAudit',
    needs: ['audit.read', 'team'],
    summary: 'Export the audit log',
    description: 'Returns all matching audit entries, newest first, as JSON Lines (the default) or CSV.',
    query: {
      ...filters,
      format: Type.Optional(Type.Union([Type.Literal('jsonl'), Type.Literal('csv')])),
    },
    returns: {
      description: 'One entry per line',
      content: { 'application/x-ndjson': { schema: Type.String() }, 'text/csv': { schema: Type.String() } },
    },
    async handle(request, reply) {
      const { format, ...filter } = request.query;
      const search = searchOf(filter);
      const read = async (from: Pick<Search, 'cursor'>) => {
        const page = await readPage(platform, { ...search, ...from }, actorOf(request));
        // Copies stand in for a host that is down. But if a search is too slow on one host, it is probably too slow on those too.
        const hosts = page.missing.flatMap(({ code, hostName }) => (code === 'host-unreachable' ? [] : hostName));
        if (hosts.length > 0) throw new ShoalError('timeout', msg('audit.incomplete', { hosts }));
        return page;
      };
      const first = await read({});
      return streams.sendText(reply, format === 'csv' ? 'text/csv' : 'application/x-ndjson', async function* () {
        if (format === 'csv') yield csvHeader;
        for (let page = first; ; page = await read({ cursor: page.nextCursor })) {
          yield* page.items.map((entry) => (format === 'csv' ? csvLine(entry) : `${JSON.stringify(entry)}\n`));
          if (page.nextCursor === undefined) return;
        }
      });
    },
  });

  api.get('/v1/audit/verification', {
    id: 'verifyAudit',
    needs: ['audit.verify', 'mesh'],
    summary: 'Verify the audit log',
    description: "Checks the hash chains of each host's audit log, and compares them with the copies on other hosts.",
    query: { host: auditFilters.host },
    returns: AuditVerification,
    handle: (request) => platform.audit.verify(request.query.host, request.signal),
  });
});

async function readPage({ audit }: AuditApi, search: Search, actor: Actor) {
  const { limit } = search;
  const { items, missing } = await audit.search({ ...search, limit: limit + 1 }, actor);
  const last = items.length > limit ? items[limit - 1] : undefined;
  return { items: items.slice(0, limit), nextCursor: last && cursorOf(last), missing };
}

function searchOf({ since, until, ...others }: Partial<Search> & { since?: string; until?: string }): Search {
  return {
    limit: limits.pageItems,
    ...others,
    ...(since && { sinceMs: parseTime(since) }),
    ...(until && { untilMs: parseTime(until) }),
  };
}

function parseTime(text: string): number {
  const atMs = Date.parse(resolveTime(text, Date.now()));
  if (Number.isNaN(atMs)) throw new ShoalError('invalid-request', msg('audit.invalid-time', { text }));
  return atMs;
}
