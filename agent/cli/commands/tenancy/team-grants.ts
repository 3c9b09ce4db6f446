import type { Command } from 'commander';
import { withoutTrailingSlash } from '../../../../protocol/host-grants.ts';
import type { GrantUse } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { isNamedPrivilege, type Privilege, privileges } from '../../../../protocol/team-values.ts';
import { usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { isAgreed } from '../../flags/confirm.ts';
import type { Session } from '../../session.ts';

interface GrantFlags {
  readonly cluster: string;
  readonly revoke?: boolean;
  readonly stop?: boolean;
}

const CHOICES = `${privileges.join(', ')}, device:/dev/NAME, or path:/PATH (read-only)`;

/** Adds `team grant`. */
export function addGrant(team: Command, handle: Handle): void {
  const command = team
    .command('grant')
    .description('Give a team privileges in a cluster, or revoke them')
    .argument('<team>')
    .argument('<privilege...>', `One or more of ${CHOICES}`)
    .option('--cluster <name>', 'Cluster in which they apply', 'default')
    .option('--revoke', 'Take them from the team instead, and list what still uses them')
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

async function change(session: Session, team: string, cluster: string, edit: (before: Privilege[]) => Privilege[]) {
  const api = await session.api();
  const { grants } = await api.call('getTeam', { params: { team } });
  const before = grants.find((each) => each.cluster === cluster)?.privileges ?? [];
  const result = await api.call('setGrant', { params: { team, cluster }, body: { privileges: edit(before) } });
  return { result, summary: `grants of team ${team} in cluster ${cluster}: ${result.privileges.join(', ') || 'none'}` };
}

async function grant(session: Session, { cluster, stop }: GrantFlags, [team = '', ...names]: readonly string[]) {
  if (stop) throw usageError('--stop needs --revoke');
  const given = names.map(parsePrivilege);
  const { result, summary } = await change(session, team, cluster, (before) => [...new Set([...before, ...given])]);
  session.done(summary, result);
}

const describe = ({ kind, stack, name, id }: GrantUse): string =>
  `${kind} ${[stack, name, id].filter(Boolean).join('/')}`;

async function revoke(session: Session, { cluster, stop }: GrantFlags, [team = '', ...names]: readonly string[]) {
  const given = names.map(parsePrivilege);
  const { result, summary } = await change(session, team, cluster, (before) =>
    before.filter((each) => !given.includes(each)),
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
