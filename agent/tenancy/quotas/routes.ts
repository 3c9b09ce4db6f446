import { setImmediate } from 'node:timers/promises';
import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { Month, QuotaStatus, UsageDetail, UsageReport } from '../../../protocol/schemas/tenancy/quota.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { pageOf, pageQuery, ref } from '../../foundation/http/schemas.ts';
import type { QuotasApi } from './api.ts';
import { reportCsv, reportRows } from './core/report.ts';

const visibleTeams = ({ quotas }: QuotasApi, request: Pick<FastifyRequest, 'may'>) =>
  quotas.teams().filter((team) => request.may('read', { type: 'team', team }));

const reportQuery = { month: Type.Optional(Month), team: Type.Optional(Name), by: Type.Optional(UsageDetail) };

export const quotaRoutes = defineRoutes<QuotasApi>('quotas', (api, { platform }) => {
  api.get('/v1/quotas', {
    id: 'listQuotas',
    needs: ['read', 'team'],
    description: 'Lists your teams with their quotas and what they use now. Teams without a quota are included.',
    query: { ...pageQuery, team: Type.Optional(Name) },
    returns: pageOf(QuotaStatus),
    async handle(request) {
      const teams = visibleTeams(platform, request).filter((team) => team === (request.query.team ?? team));
      const page = pageOfItems(teams, (team) => team, request.query);
      return { ...page, items: await platform.quotas.statusOf(page.items) };
    },
  });

  api.get('/v1/usage-report', {
    id: 'getUsageReport',
    needs: ['read', 'team'],
    description:
      'Returns what your teams used in one month, up to 5 minutes ago. Image storage is in the row without an app.',
    query: { ...reportQuery, format: Type.Optional(Type.Enum(['json', 'csv'])) },
    returns: {
      description: 'The report, as JSON (the default) or CSV',
      content: { 'application/json': { schema: ref(UsageReport) }, 'text/csv': { schema: Type.String() } },
    },
    async handle(request, reply) {
      const report = await reportFor(platform, request);
      return request.query.format === 'csv' ? reply.type('text/csv; charset=utf-8').send(reportCsv(report)) : report;
    },
  });
});

async function reportFor(
  platform: QuotasApi,
  request: Pick<FastifyRequest, 'may'> & { readonly query: Type.Static<Type.TObject<typeof reportQuery>> },
): Promise<UsageReport> {
  const { quotas } = platform;
  const { month = quotas.today().slice(0, 7), team, by = 'day' } = request.query;
  const visible = request.may('read', { type: 'mesh' }) ? undefined : visibleTeams(platform, request);
  const teams = team === undefined ? visible : (visible ?? [team]).filter((each) => each === team);
  const days = [];
  for (let day = 1; day <= 31; day++) {
    days.push(quotas.usageOn(`${month}-${String(day).padStart(2, '0')}`, teams));
    // Reading a whole month from the disk at once would delay the mesh's probes.
    await setImmediate();
  }
  const prices = quotas.prices();
  return { month, prices, rows: reportRows(days.flat(), by, prices) };
}
