import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import {
  Grant,
  GrantChange,
  GrantStop,
  GrantUse,
  PrivilegeSchema,
} from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { withoutTrailingSlash } from '../../../../protocol/tenancy/host-grants.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { ref } from '../../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { TeamsPlatform } from '../api.ts';
import type { StoppableUse } from '../core/grant-uses.ts';
import { NAMED_MAX } from '../core/teams.ts';

const path = '/v1/teams/:team/grants/:cluster';
const params = Type.Object({ team: Name, cluster: Name });
const uses = Type.Array(ref(GrantUse));

const withoutCommand = ({ stop: _stop, ...use }: StoppableUse): GrantUse => use;

/** Registers the routes that change a team's grants, and that find and stop what uses revoked ones. */
export const grantRoutes = defineRoutes<TeamsPlatform>('teams', (api, { platform }) => {
  const heldBy = ({ team: name, cluster }: Type.Static<typeof params>) => {
    const [team] = platform.teams((each) => each === name);
    return team?.grants.find((grant) => grant.cluster === cluster)?.privileges ?? [];
  };
  const usesOf = ({ team, cluster }: Type.Static<typeof params>, privileges: Grant['privileges']) => {
    if (platform.teams((each) => each === team).length === 0)
      throw new ShoalError('not-found', msg('access.not-found', { kind: 'team', name: team }));
    return platform.grantUses({ team, cluster, privileges: privileges.map(withoutTrailingSlash) });
  };

  api.put(path, {
    id: 'setGrant',
    needs: ['grant.set', 'team'],
    summary: 'Grant privileges to a team',
    description:
      "Replaces a team's privileges in a cluster. An empty list revokes them all. Nothing is stopped: `uses` lists what still uses the revoked ones.",
    params,
    body: GrantChange,
    example: { privileges: ['low-ports'] },
    returns: Type.Object({ ...Grant.properties, uses }),
    async handle(request, reply) {
      const before = heldBy(request.params);
      const grant = { ...request.params, ...request.body };
      const { body } = await run(platform, request, reply, { kind: 'grant.set', ...grant });
      return {
        ...(body as Grant),
        uses: platform.grantUses({ ...request.params, privileges: before }).map(withoutCommand),
      };
    },
  });

  api.get(`${path}/uses`, {
    id: 'getGrantUses',
    needs: ['read', 'team'],
    summary: 'List what uses a revoked privilege',
    description: 'Lists the deployments, runs, routes and builds that use a privilege which the team does not have.',
    params,
    query: { privilege: PrivilegeSchema },
    returns: Type.Object({ uses }),
    handle: (request) => ({ uses: usesOf(request.params, [request.query.privilege]).map(withoutCommand) }),
  });

  api.post(`${path}/stop`, {
    id: 'stopGrantUses',
    needs: ['grant.set', 'team'],
    summary: 'Stop what uses revoked privileges',
    description:
      'Undeploys the apps, suspends the cron jobs, deletes the routes and cancels the runs and builds that use these privileges without a grant. It ends their approvals, and includes the stacks in the bin. Versions and volumes are kept.',
    params,
    body: GrantStop,
    example: { privileges: ['low-ports'] },
    returns: Type.Object({ uses }),
    async handle(request) {
      const found = usesOf(request.params, request.body.privileges);
      const failures: Message[] = [];
      const context = { actor: actorOf(request), isAutomatic: true };
      const send = (command: Command) =>
        platform.run(command, { ...context, signal: deadlineAfter(limits.apiCommandMs) });
      // Otherwise the team could start them again.
      const revokedApprovals = request.body.privileges.map((need) => ({ need }));
      if (platform.teams((each) => each === request.params.team)[0]?.approvals.length)
        await send({ kind: 'grant.set', ...request.params, privileges: heldBy(request.params), revokedApprovals });
      for (const { stop, stack, name, id } of found) {
        // One that cannot be stopped must not keep the others running.
        await send(stop).catch((error: unknown) => {
          if (!(error instanceof ShoalError)) throw error;
          if (error.code !== 'not-found')
            failures.push(msg('common.labelled', { label: `${stack}/${name ?? id}`, text: error.codedMessage }));
        });
      }
      if (failures.length > 0)
        throw new ShoalError('conflict', msg('grants.not-stopped', { errors: failures.slice(0, NAMED_MAX) }));
      return { uses: found.map(withoutCommand) };
    },
  });
});
