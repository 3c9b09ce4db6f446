import { setImmediate } from 'node:timers/promises';
import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import {
  Month,
  Prices,
  PricesChange,
  Quota,
  QuotaChange,
  QuotaStatus,
  UsageDetail,
  UsageReport,
} from '../../../protocol/schemas/tenancy/quota.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { pageOf, pageQuery, query } from '../../foundation/http/schemas.ts';
import type { QuotasPlatform } from './api.ts';
import { reportCsv, reportRows } from './core/report.ts';

const params = Type.Object({ team: Name });

const visibleTeams = ({ quotas }: QuotasPlatform, request: Pick<FastifyRequest, 'may'>) =>
  quotas.teams().filter((team) => request.may('read', { type: 'team', team }));

export const quotaRoutes = defineRoutes<QuotasPlatform>('quotas', (api, { platform }) => {
  api.get('/v1/quotas', {
    id: 'listQuotas',
    needs: ['read', 'team'],
    description: 'Lists your teams with their quotas and what they use now. Teams without a quota are included.',
    query: pageQuery,
    returns: pageOf(QuotaStatus),
    async handle(request) {
      const page = pageOfItems(visibleTeams(platform, request), (team) => team, request.query);
      return { ...page, items: await platform.quotas.statusOf(page.items) };
    },
  });

  api.get('/v1/teams/:team/quota', {
    id: 'getQuota',
    needs: ['read', 'team'],
    description: "Returns a team's quotas and what it uses now.",
    params,
    returns: QuotaStatus,
    async handle({ params: { team } }) {
      if (!platform.quotas.teams().includes(team))
        throw new ShoalError('not-found', msg('quotas.team-not-found', { team }));
      return (await platform.quotas.statusOf([team]))[0];
    },
  });

  api.put('/v1/teams/:team/quota', {
    id: 'putQuota',
    needs: ['quota.set', 'mesh'],
    description: "Changes a team's quotas. A quota below the current use stops nothing, but prevents growth.",
    params,
    body: QuotaChange,
    example: { memoryBytes: 16 * 1024 ** 3, containers: 50 },
    returns: Quota,
    handle: async (request, reply) =>
      (await run(platform, request, reply, { kind: 'quota.set', ...request.body, ...request.params })).body,
  });
});

const reportQuery = query({ month: Type.Optional(Month), team: Type.Optional(Name), by: Type.Optional(UsageDetail) });

async function reportFor(
  platform: QuotasPlatform,
  request: Pick<FastifyRequest, 'may'> & { readonly query: Type.Static<typeof reportQuery> },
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

export const usageReportRoutes = defineRoutes<QuotasPlatform>('quotas', (api, { platform }) => {
  api.get('/v1/usage-report', {
    id: 'getUsageReport',
    needs: ['read', 'team'],
    description:
      'Returns what your teams used in one month, up to 5 minutes ago. Image storage is in the row without an app.',
    query: { month: Type.Optional(Month), team: Type.Optional(Name), by: Type.Optional(UsageDetail) },
    returns: UsageReport,
    handle: (request) => reportFor(platform, request),
  });

  api.get('/v1/usage-report/csv', {
    id: 'exportUsageReport',
    needs: ['read', 'team'],
    description: 'Returns the usage report as CSV.',
    query: { month: Type.Optional(Month), team: Type.Optional(Name), by: Type.Optional(UsageDetail) },
    returns: { description: 'CSV', content: { 'text/csv': { schema: Type.String() } } },
    async handle(request, reply) {
      const csv = reportCsv(await reportFor(platform, request));
      return reply.type('text/csv; charset=utf-8').send(csv);
    },
  });

  api.get('/v1/prices', {
    id: 'getPrices',
    needs: ['read', 'team'],
    description: 'Returns the prices that usage reports apply.',
    returns: Prices,
    handle: async () => platform.quotas.prices(),
  });

  api.put('/v1/prices', {
    id: 'putPrices',
    needs: ['prices.set', 'mesh'],
    description: 'Changes the prices. They apply to all usage reports, including those of past months.',
    body: PricesChange,
    example: { currency: 'EUR', memoryGibHour: 0.005, cpuHour: 0.02 },
    returns: Prices,
    handle: async (request, reply) =>
      (await run(platform, request, reply, { kind: 'prices.set', ...request.body })).body,
  });
});
