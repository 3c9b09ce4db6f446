import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import type { AppOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { logQuery } from '../../../protocol/schemas/inspection/logs.ts';
import { Run, RunId } from '../../../protocol/schemas/workloads/run.ts';
import { RunRequest } from '../../../protocol/schemas/workloads/run-request.ts';
import { runOrder } from '../../../protocol/workloads/run-state.ts';
import { actorOf, run as runCommand } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks } from '../../foundation/http/permission.ts';
import { pageOf, pageQuery } from '../../foundation/http/schemas.ts';
import { logResponse, sendLogs } from '../logs/routes/logs.ts';
import type { JobsPlatform } from './api.ts';
import { startCommand } from './start-command.ts';

const ofJob = Type.Object({ stack: Name, app: AppName });
const params = Type.Object({ ...ofJob.properties, run: RunId });
const path = '/v1/stacks/:stack/apps/:app/runs';
const { previous: _previous, history: _history, ...runLogQuery } = logQuery;

export const runRoutes = defineRoutes<JobsPlatform>('jobs', (api, { platform, streams }) => {
  const find = ({ stack, app: name, run: id }: Type.Static<typeof params>): Run => {
    const found = platform.runs({ stack, app: name }).find((run) => run.id === id);
    if (found === undefined) throw new ShoalError('not-found', msg('jobs.run-not-found', { stack, app: name, id }));
    return found;
  };

  api.get('/v1/runs', {
    id: 'listRuns',
    needs: ['read', 'app'],
    description: 'Lists the active and kept runs of jobs and cron jobs, newest first.',
    query: { ...pageQuery, stack: Type.Optional(Name), app: Type.Optional(AppName), run: Type.Optional(RunId) },
    returns: pageOf(Run),
    handle(request) {
      const keyOf = (run: Run) => `${runOrder(run)} ${run.appUid}`;
      const runs = platform.runs(request.query).filter(({ id }) => id === (request.query.run ?? id));
      return pageOfItems(request.listed(inReadableStacks(request, runs)), keyOf, request.query, 'descending');
    },
  });

  api.post(path, {
    id: 'startRun',
    needs: ['app.deploy', 'app'],
    bodyLimit: limits.apiSpecBodyBytes,
    summary: 'Run a job',
    description:
      'Starts a run of a job or cron job, and creates the job if it does not exist. Unlike `deploy`, every request starts a ' +
      'new run, so send an `Idempotency-Key` if you retry it.',
    params: ofJob,
    body: RunRequest,
    example: { spec: { image: 'alpine', command: ['echo', 'hello'] } },
    returns: { 201: Run },
    async handle(request, reply) {
      const command = await startCommand(platform, request.params, request.body, actorOf(request), request.signal);
      const { body } = await runCommand(platform, request, reply, command);
      const run = find({ ...request.params, run: (body as AppOperationRecord).runId ?? '' });
      reply.removeHeader('etag');
      return reply.code(201).header('location', `/v1/runs?stack=${run.stack}&app=${run.app}&run=${run.id}`).send(run);
    },
  });

  api.post(`${path}/:run/stop`, {
    id: 'stopRun',
    needs: ['job.stop', 'app'],
    description:
      'Cancels a run. Its container gets the stop signal and the grace period, and is not retried. Has no effect on a finished run.',
    params,
    body: NoRequest,
    returns: Run,
    async handle(request, reply) {
      await runCommand(platform, request, reply, { kind: 'job.stop', ...request.params });
      return find(request.params);
    },
  });

  api.get(`${path}/:run/logs`, {
    id: 'readRunLogs',
    needs: ['read', 'app'],
    description:
      "Returns the output of a run's attempts in the format of `readContainerLogs`. With `follow=true`, the stream waits for " +
      'the run to start, and sends `end` when it has finished.',
    params,
    query: runLogQuery,
    returns: logResponse,
    handle(request, reply) {
      const run = find(request.params);
      return sendLogs(streams, reply, request.query, (options, signal) => platform.runLogs(run, options, signal));
    },
  });
});
