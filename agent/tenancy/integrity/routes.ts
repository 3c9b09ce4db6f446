import Type from 'typebox';
import { DanglingReference } from '../../../protocol/schemas/tenancy/dangling-reference.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { IntegrityApi } from './api.ts';

const REPORTED_MAX = 1_000;

export const integrityRoutes = defineRoutes<IntegrityApi>('apps', (api, { platform }) => {
  api.get('/v1/reference-checks', {
    id: 'checkReferences',
    needs: ['read', 'mesh'],
    description: `Reports up to ${REPORTED_MAX} missing objects that apps need to start containers.`,
    returns: Type.Object({ dangling: Type.Array(DanglingReference) }),
    handle: () => ({ dangling: platform.danglingReferences().slice(0, REPORTED_MAX) }),
  });
});
