import Type from 'typebox';
import { SharedLimitStatus } from '../../../../protocol/schemas/tenancy/shared-limit.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { ref } from '../../../foundation/http/schemas.ts';
import type { QuotasApi } from '../api.ts';

const HOLDERS_MAX = 20;

export const sharedLimitRoutes = defineRoutes<QuotasApi>('quotas', (api, { platform }) => {
  api.get('/v1/shared-limits', {
    id: 'getSharedLimits',
    needs: ['read', 'team'],
    description: 'Returns the limits that all teams share, with what you and your teams use of each and may use.',
    returns: Type.Object({ limits: Type.Array(ref(SharedLimitStatus)) }),
    handle(request) {
      const actor = actorOf(request);
      const isVisible = ({ type, name }: SharedLimitStatus['holders'][number]) =>
        type === 'team' ? request.may('read', { type, team: name }) : name === actor.id || actor.role === 'admin';
      const all = platform.quotas.sharedLimits();
      return {
        limits: all.map((limit) => ({ ...limit, holders: limit.holders.filter(isVisible).slice(0, HOLDERS_MAX) })),
      };
    },
  });
});
