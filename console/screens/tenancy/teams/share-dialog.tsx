import { useState } from 'preact/hooks';
import { call } from '../../../api/client.ts';
import { formatNetwork } from '../../../format/name.ts';
import { useAsync } from '../../../store/resource.ts';
import { teamText } from '../../../text/team-text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { choicesOf, isMeshAdmin, roleIn, useTeams } from './parts.tsx';

/** No team can have this name. */
const MESH_ADMINS = '-';

/** Gives a stack to another team, after showing the plan. */
export function ShareDialog({ stack }: { readonly stack: string }) {
  const teams = useTeams().value ?? [];
  const owner = teams.find(({ owned }) => owned.some(({ kind, name }) => kind === 'stack' && name === stack));
  const others = teams.flatMap((each) => (each !== owner && roleIn(each) === 'admin' ? each.name : []));
  const admins = owner && isMeshAdmin() ? [{ value: MESH_ADMINS, label: teamText('meshAdmins') }] : [];
  const [choice, setChoice] = useState('');
  const request = {
    params: { stack },
    body: { team: choice === MESH_ADMINS ? null : choice, from: owner?.name ?? null },
  };
  const { value, problem } = useAsync(choice, async (signal) =>
    choice === '' ? undefined : call('transferStack', { ...request, query: { dryRun: true }, signal }),
  );
  const plan = value?.team === request.body.team ? value : undefined;
  const noticesOf = (level: string) => plan?.notices.filter((each) => each.level === level) ?? [];
  return (
    <ActionDialog
      title={teamText('shareStack', { stack })}
      action={teamText('transfer')}
      isWide
      canSubmit={plan !== undefined && noticesOf('error').length === 0}
      onSubmit={() => call('transferStack', request)}
    >
      <p>{teamText('shareIntro', { owner: owner?.name ?? teamText('meshAdmins') })}</p>
      <ChoiceField
        label={teamText('newTeam')}
        hint={teamText('transferHint')}
        value={choice}
        choices={[...choicesOf(['', ...others]), ...admins]}
        onChoice={setChoice}
      />
      {problem && <ProblemBox problem={problem} />}
      {plan && (
        <ul aria-label={teamText('moves')}>
          <li>{teamText('movesAlways')}</li>
          {plan.moves.map(({ kind, name }) => (
            <li
              key={`${kind}/${name}`}
            >{`${teamText(`kind.${kind}`)} ${kind === 'network' ? formatNetwork(name) : name}`}</li>
          ))}
        </ul>
      )}
      {noticesOf('error').length > 0 && <strong>{teamText('shareBlocked')}</strong>}
      <Notices of={noticesOf('error')} />
      {[...noticesOf('warning'), ...noticesOf('note')].map((each) => (
        <p key={each.detail} class="muted">
          <MessageText of={each} />
        </p>
      ))}
    </ActionDialog>
  );
}
