import Type from 'typebox';
import { PoolStatus } from '../../../../protocol/schemas/tenancy/pool.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import type { QuotasPlatform } from '../api.ts';

const HOLDERS_MAX = 20;

export const poolRoutes: Routes<QuotasPlatform> = (app, { platform }) => {
  app.get(
    '/v1/pools',
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'getPools',
        description: 'Returns the pools that all teams share, with what you and your teams use of each and may use.',
        tags: ['quotas'],
        response: responses({ 200: Type.Object({ pools: Type.Array(ref(PoolStatus)) }) }),
      },
    },
    (request) => {
      const actor = actorOf(request);
      const isVisible = ({ type, name }: PoolStatus['holders'][number]) =>
        type === 'team' ? request.may('read', { type, team: name }) : name === actor.id || actor.role === 'admin';
      const all = platform.quotas.pools();
      return { pools: all.map((pool) => ({ ...pool, holders: pool.holders.filter(isVisible).slice(0, HOLDERS_MAX) })) };
    },
  );
};
