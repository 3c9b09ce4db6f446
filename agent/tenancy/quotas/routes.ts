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
import { pageOfItems } from '../../foundation/http/pages.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import type { QuotasPlatform } from './api.ts';
import { reportCsv, reportRows } from './core/report.ts';

const tags = ['quotas'];
const params = Type.Object({ team: Name });

const visibleTeams = ({ quotas }: QuotasPlatform, request: Pick<FastifyRequest, 'may'>) =>
  quotas.teams().filter((team) => request.may('read', { type: 'team', team }));

export const quotaRoutes: Routes<QuotasPlatform> = (app, { platform }) => {
  app.get(
    '/v1/quotas',
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'listQuotas',
        description: 'Lists your teams with their quotas and what they use now. Teams without a quota are included.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(QuotaStatus) }),
      },
    },
    async (request) => {
      const page = pageOfItems(visibleTeams(platform, request), (team) => team, request.query);
      return { ...page, items: await platform.quotas.statusOf(page.items) };
    },
  );

  app.get(
    '/v1/teams/:team/quota',
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'getQuota',
        description: "Returns a team's quotas and what it uses now.",
        tags,
        params,
        response: responses({ 200: ref(QuotaStatus) }),
      },
    },
    async ({ params: { team } }) => {
      if (!platform.quotas.teams().includes(team))
        throw new ShoalError('not-found', msg('quotas.team-not-found', { team }));
      return (await platform.quotas.statusOf([team]))[0];
    },
  );

  app.put(
    '/v1/teams/:team/quota',
    {
      config: requires('quota.set', 'mesh'),
      schema: {
        operationId: 'putQuota',
        description: "Changes a team's quotas. A quota below the current use stops nothing, but prevents growth.",
        tags,
        params,
        body: ref(QuotaChange),
        response: responses({ 200: ref(Quota) }),
      },
    },
    async (request, reply) =>
      (await run(platform, request, reply, { kind: 'quota.set', ...request.body, ...request.params })).body,
  );
};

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

export const usageReportRoutes: Routes<QuotasPlatform> = (app, { platform }) => {
  app.get(
    '/v1/usage-report',
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'getUsageReport',
        description:
          'Returns what your teams used in one month, up to 5 minutes ago. Image storage is in the row without an app.',
        tags,
        querystring: reportQuery,
        response: responses({ 200: ref(UsageReport) }),
      },
    },
    (request) => reportFor(platform, request),
  );

  app.get(
    '/v1/usage-report/csv',
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'exportUsageReport',
        description: 'Returns the usage report as CSV.',
        tags,
        querystring: reportQuery,
        response: responses({ 200: { description: 'CSV', content: { 'text/csv': { schema: Type.String() } } } }),
      },
    },
    async (request, reply) => {
      const csv = reportCsv(await reportFor(platform, request));
      return reply.type('text/csv; charset=utf-8').send(csv);
    },
  );

  app.get(
    '/v1/prices',
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'getPrices',
        description: 'Returns the prices that usage reports apply.',
        tags,
        response: responses({ 200: ref(Prices) }),
      },
    },
    async () => platform.quotas.prices(),
  );

  app.put(
    '/v1/prices',
    {
      config: requires('prices.set', 'mesh'),
      schema: {
        operationId: 'putPrices',
        description: 'Changes the prices. They apply to all usage reports, including those of past months.',
        tags,
        body: ref(PricesChange),
        response: responses({ 200: ref(Prices) }),
      },
    },
    async (request, reply) => (await run(platform, request, reply, { kind: 'prices.set', ...request.body })).body,
  );
};
