import Type from 'typebox';
import { severities } from '../../../protocol/health/problem-kinds.ts';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import { HealthProblem } from '../../../protocol/schemas/health/health-problem.ts';
import { actorOf } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { ProblemsApi } from './api.ts';
import type { FoundProblem } from './problem-list.ts';

/** Registers the route that lists the current problems. */
export const problemRoutes = defineRoutes<ProblemsApi>('events', (api, { platform }) => {
  api.list('/v1/problems', {
    id: 'listProblems',
    needs: ['read', 'app'],
    summary: 'List the current problems',
    description:
      'The most severe come first. Members of a team get those of its stacks, and its admins those of its hosts.',
    query: {
      stack: Type.Optional(Name),
      app: Type.Optional(AppName),
      host: Type.Optional(Type.String({ maxLength: 128, description: 'The id or name of a host.' })),
    },
    item: HealthProblem,
    handle(request) {
      const { stack, app, host } = request.query;
      const isWanted = (problem: FoundProblem) =>
        (stack === undefined || stack === problem.stack) &&
        (app === undefined || app === problem.app || problem.affects?.includes(app)) &&
        (host === undefined || host === problem.hostId || host === problem.hostName);
      const mayRead = ({ resource, stack, hostId, at }: FoundProblem) =>
        request.may('read', resource ?? (stack ? { type: 'stack', stack, recordedAt: at } : { type: 'mesh' })) ||
        // A failed drain or reboot can name the apps of other teams.
        (!resource && !stack && hostId !== undefined && request.may('host.set', { type: 'host', host: hostId }));
      const isVisible = (problem: FoundProblem) => problem.isVisibleTo?.(actorOf(request)) ?? mayRead(problem);
      return platform.problems.present(platform.problems.find().filter(isWanted).filter(isVisible));
    },
    keyOf: ({ severity, id }) => `${severities.indexOf(severity)} ${id}`,
  });
});
