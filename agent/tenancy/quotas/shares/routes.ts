import Type from 'typebox';
import { SharedLimitStatus } from '../../../../protocol/schemas/tenancy/shared-limit.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import type { QuotasPlatform } from '../api.ts';

const HOLDERS_MAX = 20;

export const sharedLimitRoutes: Routes<QuotasPlatform> = (app, { platform }) => {
  app.get(
    '/v1/shared-limits',
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'getSharedLimits',
        description: 'Returns the limits that all teams share, with what you and your teams use of each and may use.',
        tags: ['quotas'],
        response: responses({ 200: Type.Object({ limits: Type.Array(ref(SharedLimitStatus)) }) }),
      },
    },
    (request) => {
      const actor = actorOf(request);
      const isVisible = ({ type, name }: SharedLimitStatus['holders'][number]) =>
        type === 'team' ? request.may('read', { type, team: name }) : name === actor.id || actor.role === 'admin';
      const all = platform.quotas.sharedLimits();
      return {
        limits: all.map((limit) => ({ ...limit, holders: limit.holders.filter(isVisible).slice(0, HOLDERS_MAX) })),
      };
    },
  );
};
