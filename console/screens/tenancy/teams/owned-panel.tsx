import { useState } from 'preact/hooks';
import type { OwnedKind, Ownership } from '../../../../protocol/schemas/tenancy/team.ts';
import { acquirableKinds, ownedKinds } from '../../../../protocol/tenancy/team-values.ts';
import { call } from '../../../api/client.ts';
import { formatNetwork } from '../../../format/name.ts';
import { useList } from '../../../store/resource.ts';
import { teamText } from '../../../text/team-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import {
  ConfirmButton,
  choicesOf,
  DialogButton,
  isMeshAdmin,
  ListPanel,
  roleIn,
  type TeamProps,
  useTeams,
} from './parts.tsx';
import { ShareDialog } from './share-dialog.tsx';

export function OwnedPanel({ team }: TeamProps) {
  const role = roleIn(team);
  const stacks = useList('listStacks', { topics: ['apps'], keyOf: ({ name }) => name }).value ?? [];
  const isStack = ({ kind, name }: Ownership) => kind === 'stack' && stacks.some((each) => each.name === name);
  const canTransfer = (kind: OwnedKind) =>
    isMeshAdmin() || (role === 'admin' && kind !== 'domain' && kind !== 'cluster');
  return (
    <ListPanel
      title={teamText('owned')}
      empty={teamText('noOwned')}
      items={team.owned}
      keyOf={({ kind, name }) => `${kind}/${name}`}
      actions={
        role !== 'guest' && (
          <DialogButton label={teamText('addName')}>
            <AddDialog team={team} />
          </DialogButton>
        )
      }
      columns={[
        { label: t('form.name'), cell: ({ kind, name }) => (kind === 'network' ? formatNetwork(name) : name) },
        { label: teamText('kind'), cell: ({ kind }) => teamText(`kind.${kind}`) },
      ]}
      rowActions={(owned) => (
        <>
          {canTransfer(owned.kind) && (
            <DialogButton label={teamText('transfer')}>
              {isStack(owned) ? <ShareDialog stack={owned.name} /> : <TransferDialog {...owned} />}
            </DialogButton>
          )}{' '}
          {isMeshAdmin() && !isStack(owned) && (
            <ConfirmButton
              label={teamText('release')}
              subject={owned.name}
              description={teamText('releaseDescription')}
              onSubmit={() => call('deleteOwner', { params: { kind: owned.kind, name: owned.name } })}
            />
          )}
        </>
      )}
    />
  );
}

function AddDialog({ team: { name: team } }: TeamProps) {
  const [kind, setKind] = useState<OwnedKind>('stack');
  const [name, setName] = useState('');
  const submit = async () => {
    await call('setOwner', { params: { kind, name }, body: { team, from: null } });
    if (kind === 'cluster') await call('putCluster', { params: { cluster: name }, body: { selector: [] } });
  };
  return (
    <ActionDialog title={teamText('addName')} action={t('action.save')} canSubmit={name !== ''} onSubmit={submit}>
      <ChoiceField
        label={teamText('kind')}
        value={kind}
        choices={(isMeshAdmin() ? ownedKinds : acquirableKinds).map((value) => ({
          value,
          label: teamText(`kind.${value}`),
        }))}
        onChoice={(value) => setKind(value as OwnedKind)}
      />
      <TextField label={t('form.name')} value={name} onText={setName} />
    </ActionDialog>
  );
}

function TransferDialog({ kind, name, team: from }: Ownership) {
  const others = (useTeams().value ?? []).flatMap((each) =>
    each.name !== from && roleIn(each) === 'admin' ? each.name : [],
  );
  const [team, setTeam] = useState('');
  return (
    <ActionDialog
      title={`${teamText('transfer')} ${name}`}
      action={teamText('transfer')}
      canSubmit={team !== ''}
      onSubmit={() => call('setOwner', { params: { kind, name }, body: { team, from } })}
    >
      <ChoiceField
        label={teamText('newTeam')}
        hint={teamText('transferHint')}
        value={team}
        choices={choicesOf(['', ...others])}
        onChoice={setTeam}
      />
    </ActionDialog>
  );
}
