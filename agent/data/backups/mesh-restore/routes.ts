import { RestoreProgress, RestoreResumption } from '../../../../protocol/schemas/data/backups/mesh-restore.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { flag } from '../../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { MeshRestoreApi } from './api.ts';

const REPORT_MS = 20_000;

export const meshRestoreRoutes = defineRoutes<MeshRestoreApi & Pick<CatalogApi, 'run'>>(
  'backups',
  (api, { platform }) => {
    api.post('/v1/restore/resume', {
      id: 'resumeRestore',
      needs: ['restore.finish', 'mesh'],
      summary: 'Resume a restored mesh',
      body: RestoreResumption,
      example: { work: 'scheduling' },
      handle: (request, reply) =>
        run(platform, request, reply, {
          kind: request.body.work === 'scheduling' ? 'restore.finish' : 'restore.resume',
        }),
    });

    api.get('/v1/restore', {
      id: 'getRestore',
      needs: ['restore.finish', 'mesh'],
      summary: 'Get the progress of a restore',
      description: 'Reports which hosts a restored mesh waits for, and which containers do not match the backup.',
      query: {
        report: flag(
          'After a restore from an off-site backup, list what does not run yet, and the DNS records to change.',
        ),
      },
      returns: RestoreProgress,
      async handle({ query }) {
        const status = platform.restoreStatus();
        if (query.report !== 'true' || !status.hasReport) return status;
        return { ...status, report: await platform.restoreReport(deadlineAfter(REPORT_MS)) };
      },
    });
  },
);
