import { useState } from 'preact/hooks';
import { isName } from '../../../../protocol/foundation/names.ts';
import type { Team, TransferPlan } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { call } from '../../../api/client.ts';
import { formatNetwork } from '../../../format/name.ts';
import { linkTo } from '../../../store/link.ts';
import { useAsync } from '../../../store/resource.ts';
import { teamText } from '../../../text/team-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, STAY_OPEN } from '../../../ui/dialog.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { choicesOf, isMeshAdmin, roleIn, teamOfStack, useTeams } from './parts.tsx';
import { FirstMembersField } from './user-fields.tsx';

/** No team can have these names. */
const MESH_ADMINS = '-';
const NEW_TEAM = '+';

/** Gives a stack to another team, after showing the plan. A mesh admin can first create that team. */
export function ShareDialog({ stack }: { readonly stack: string }) {
  const { value: teams } = useTeams();
  const owner = teamOfStack(teams ?? [], stack);
  const others = teams?.flatMap((each) => (each !== owner && roleIn(each) === 'admin' ? each.name : [])) ?? [];
  const [choice = teams?.length === 0 && isMeshAdmin() ? NEW_TEAM : '', setChoice] = useState<string>();
  const newTeam = useNewTeam(teams ?? []);
  const isNew = choice === NEW_TEAM;
  const request = {
    params: { stack },
    body: { team: choice === MESH_ADMINS ? null : choice, from: owner?.name ?? null },
  };
  const { value, problem } = useAsync(choice, async (signal) =>
    choice === '' || isNew ? undefined : call('transferStack', { ...request, query: { dryRun: true }, signal }),
  );
  const plan = value?.team === request.body.team ? value : undefined;
  const create = async () => {
    // The form must stay when the new team appears in the list.
    setChoice(NEW_TEAM);
    setChoice(await newTeam.create());
    return STAY_OPEN;
  };
  const choices = [
    { value: '', label: teamText('chooseTeam') },
    ...choicesOf(others),
    ...(owner && isMeshAdmin() ? [{ value: MESH_ADMINS, label: teamText('meshAdmins') }] : []),
    ...(isMeshAdmin() ? [{ value: NEW_TEAM, label: teamText('createChoice') }] : []),
  ];
  return (
    <ActionDialog
      title={teamText('shareStack', { stack })}
      action={teamText(isNew ? 'create' : 'transfer')}
      isWide
      canSubmit={isNew ? newTeam.isValid : plan?.notices.every(({ level }) => level !== 'error') === true}
      onSubmit={isNew ? create : () => call('transferStack', request)}
    >
      <p>
        {teamText('shareIntro', { owner: owner?.name ?? teamText('meshAdmins') })}{' '}
        {owner && <a href={linkTo(['teams', owner.name])}>{teamText('addMemberTo', { team: owner.name })}</a>}
      </p>
      <ChoiceField
        label={teamText('team')}
        hint={isMeshAdmin() ? undefined : teamText('shareHint')}
        value={choice}
        choices={choices}
        onChoice={setChoice}
      />
      {isNew && newTeam.fields}
      {problem && <ProblemBox problem={problem} />}
      {plan && <PlanView plan={plan} />}
    </ActionDialog>
  );
}

/** Asks for the name and the members of a new team. */
function useNewTeam(teams: readonly Team[]) {
  const [name, setName] = useState('');
  const [members, setMembers] = useState<readonly string[]>([]);
  /** If a member could not be added, the next try continues with the same team. */
  const [begun, setBegun] = useState<string>();
  const isTaken = name !== begun && teams.some((each) => each.name === name);
  const nameError = name === '' || isName(name) ? undefined : t('deploy.nameError');
  return {
    isValid: isName(name) && !isTaken,
    fields: (
      <>
        <TextField
          label={t('form.name')}
          error={isTaken ? teamText('nameTaken') : nameError}
          value={name}
          onText={setName}
        />
        <FirstMembersField value={members} onChange={setMembers} />
      </>
    ),
    async create(): Promise<string> {
      setBegun(name);
      await call('putTeam', { params: { team: name }, body: {} });
      for (const user of members)
        await call('putTeamMember', { params: { team: name, user }, body: { role: 'developer' } });
      return name;
    },
  };
}

function PlanView({ plan: { moves, notices } }: { readonly plan: TransferPlan }) {
  const noticesOf = (level: string) => notices.filter((each) => each.level === level);
  return (
    <>
      <strong>{teamText('moves')}</strong>
      <ul aria-label={teamText('moves')}>
        <li>{teamText('movesAlways')}</li>
        {moves.map(({ kind, name }) => (
          <li
            key={`${kind}/${name}`}
          >{`${teamText(`kind.${kind}`)} ${kind === 'network' ? formatNetwork(name) : name}`}</li>
        ))}
      </ul>
      {noticesOf('error').length > 0 && <strong>{teamText('shareBlocked')}</strong>}
      <Notices of={noticesOf('error')} />
      {[...noticesOf('warning'), ...noticesOf('note')].map((each) => (
        <p key={each.detail} class="muted">
          <MessageText of={each} />
        </p>
      ))}
    </>
  );
}
