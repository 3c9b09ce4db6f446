import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { ApprovalRevocation, GrantUse } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { withoutTrailingSlash } from '../../../../protocol/tenancy/host-grants.ts';
import { isNamedPrivilege, type Privilege, privileges } from '../../../../protocol/tenancy/team-values.ts';
import { isAgreed } from '../../ask.ts';
import { CliError, usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { printableLine } from '../../view/format.ts';

interface GrantFlags {
  readonly cluster: string;
  readonly revoke?: boolean;
  readonly stop?: boolean;
  readonly stack?: string;
}

const CHOICES = `${privileges.join(', ')}, device:/dev/NAME, or path:/PATH (read-only)`;

/** Adds `team grant`. */
export function addGrant(team: Command, handle: Handle): void {
  const command = team
    .command('grant')
    .description('Give a team privileges in a cluster, or revoke them')
    .argument('<team>')
    .argument('<privilege...>', `One or more of ${CHOICES}. With --revoke, also an approved need such as pid=host`)
    .option('--cluster <name>', 'Cluster in which they apply', 'default')
    .option('--revoke', 'Take them from the team instead, and list what still uses them')
    .option('--stack <name>', 'With --revoke and a need: end its approval only for this stack')
    .option(
      '--stop',
      'With --revoke: undeploy those apps, suspend cron jobs, delete routes, and cancel runs and builds, without asking',
    );
  handle<GrantFlags>(command, (session, flags, args) => (flags.revoke ? revoke : grant)(session, flags, args));
}

function parsePrivilege(text: string): Privilege {
  const privilege = isNamedPrivilege(text) ? withoutTrailingSlash(text) : privileges.find((each) => each === text);
  if (privilege === undefined) throw usageError(`unknown privilege '${text}'`, `use ${CHOICES}`);
  return privilege;
}

async function change(
  session: Session,
  team: string,
  cluster: string,
  edit: (before: Privilege[]) => Privilege[],
  revokedApprovals: ApprovalRevocation[] = [],
) {
  const api = await session.api();
  const { grants } = await api.call('getTeam', { params: { team } });
  const before = grants.find((each) => each.cluster === cluster)?.privileges ?? [];
  const result = await api.call('setGrant', {
    params: { team, cluster },
    body: { privileges: edit(before), revokedApprovals },
  });
  return { result, summary: `grants of team ${team} in cluster ${cluster}: ${result.privileges.join(', ') || 'none'}` };
}

async function grant(session: Session, { cluster, stop, stack }: GrantFlags, [team = '', ...names]: readonly string[]) {
  if (stop ?? stack) throw usageError(`${stop ? '--stop' : '--stack'} needs --revoke`);
  const given = names.map(parsePrivilege);
  const { result, summary } = await change(session, team, cluster, (before) => [...new Set([...before, ...given])]);
  session.done(summary, result);
}

const describe = ({ kind, stack, name, id }: GrantUse): string =>
  `${kind} ${[stack, name, id].filter(Boolean).join('/')}`;

const isNeed = (text: string): boolean => /^[\w-]+=/.test(text);

/** Ends the approvals of single needs. */
async function revokeNeeds(
  session: Session,
  { cluster, stop, stack }: GrantFlags,
  team: string,
  needs: readonly string[],
) {
  if (!needs.every(isNeed))
    throw usageError('give either privileges or approved needs', 'run the command once for each kind');
  if (stop) throw usageError('--stop needs a privilege', 'end the approval without --stop, then undeploy the app');
  const { approvals } = await (await session.api()).call('getTeam', { params: { team } });
  const ended = approvals.filter((each) => needs.includes(each.need) && each.stack === (stack ?? each.stack));
  const unknown = needs.find((need) => !ended.some((each) => each.need === need));
  if (unknown !== undefined)
    throw new CliError(
      exitCodes.notFound,
      `${unknown} is not approved for ${stack ? `stack ${stack}` : `team ${team}`}`,
      {
        next: `shoal team show ${team}`,
      },
    );
  const revoked = needs.map((need) => ({ need, ...(stack && { stack }) }));
  const { result } = await change(session, team, cluster, (before) => before, revoked);
  const names = ended.map((each) => `${each.need} for stack ${each.stack}`).join(', ');
  session.done(`ended the approval of ${printableLine(names)}; what already runs continues`, result);
}

async function revoke(session: Session, flags: GrantFlags, [team = '', ...names]: readonly string[]) {
  if (names.some(isNeed)) return revokeNeeds(session, flags, team, names);
  const { cluster, stop, stack } = flags;
  if (stack)
    throw usageError('--stack needs an approved need, such as pid=host', 'a privilege is granted to the whole team');
  const given = names.map(parsePrivilege);
  const remove = (before: Privilege[]) => before.filter((each) => !given.includes(each));
  const { result, summary } = await change(
    session,
    team,
    cluster,
    remove,
    given.map((need) => ({ need })),
  );
  const api = await session.api();
  const params = { team, cluster };
  const stopUses = () => api.call('stopGrantUses', { params, body: { privileges: given } });
  // The result has no uses of privileges that were revoked earlier.
  const found = await Promise.all(
    stop ? [stopUses()] : given.map((privilege) => api.call('getGrantUses', { params, query: { privilege } })),
  );
  const uses = found.flatMap((each) => each.uses);
  session.done(summary, { ...result, uses, isStopping: stop === true });
  if (session.options.json === true || uses.length === 0) return;
  session.lines(
    uses.map((use) =>
      stop ? `stopping ${describe(use)}` : `${describe(use)} still uses ${use.privileges.join(', ')}`,
    ),
  );
  if (stop) return;
  if (await isAgreed(session, 'Stop them? Versions and volumes are kept.'))
    session.lines((await stopUses()).uses.map((use) => `stopping ${describe(use)}`));
  else session.info(`to stop them: shoal team grant ${team} ${given.join(' ')} --cluster ${cluster} --revoke --stop`);
}
