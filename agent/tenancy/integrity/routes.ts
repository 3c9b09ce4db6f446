import Type from 'typebox';
import { DanglingReference } from '../../../protocol/schemas/tenancy/dangling-reference.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { responses } from '../../foundation/http/schemas.ts';
import type { IntegrityApi } from './api.ts';

const REPORTED_MAX = 1_000;

export const integrityRoutes: Routes<IntegrityApi> = (app, { platform }) => {
  app.get(
    '/v1/reference-checks',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'checkReferences',
        description: `Reports up to ${REPORTED_MAX} missing objects that apps need to start containers.`,
        tags: ['apps'],
        response: responses({ 200: Type.Object({ dangling: Type.Array(DanglingReference) }) }),
      },
    },
    () => ({ dangling: platform.danglingReferences().slice(0, REPORTED_MAX) }),
  );
};
