import { useState } from 'preact/hooks';
import { isName } from '../../../../protocol/foundation/names.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { ListedAccessToken } from '../../../../protocol/schemas/foundation/user.ts';
import type { TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';
import { call } from '../../../api/client.ts';
import { isCount } from '../../../format/name.ts';
import { formatDateTime } from '../../../format/time.ts';
import { can, me } from '../../../store/permissions.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { language, t } from '../../../text/text.ts';
import { userText } from '../../../text/user-text.ts';
import { Age } from '../../../ui/age.tsx';
import { CheckField } from '../../../ui/check-field.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table, TwoLines } from '../../../ui/table.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { showSecret } from '../access/show-secret.tsx';
import { DialogButton, RoleField, teamRoles, useTeamChoices } from './parts.tsx';

const DAY_MS = 86_400_000;
const DAYS_MAX = limits.accessTokenMaxMs / DAY_MS;
/** The choice of no team for a robot. No team can have this name. */
const MESH = '*';

/** Lists the sessions, personal tokens and robots that the user may see. */
export function TokensPanel() {
  const tokens = useList('listAccessTokens', { topics: ['members'], keyOf: ({ id }) => id });
  const others = (tokens.value ?? []).filter(
    ({ type, user, isCurrent }) => type === 'session' && user === me.value?.id && !isCurrent,
  );
  const endOthers = () =>
    Promise.all(others.map(({ id }) => call('revokeAccessToken', { params: { accessToken: id } })));
  const actions = (
    <div class="row">
      {others.length > 0 && (
        <DialogButton label={userText('endOthers')}>
          <ConfirmDialog
            title={userText('endOthers')}
            action={userText('endOthers')}
            description={userText('endOthersDescription')}
            onSubmit={endOthers}
          />
        </DialogButton>
      )}
      {me.value?.signedInWith !== undefined && (
        <DialogButton label={userText('createToken')}>
          <NewToken isRobot={false} />
        </DialogButton>
      )}
      {can('robot.create') && (
        <DialogButton label={userText('createRobot')}>
          <NewToken isRobot />
        </DialogButton>
      )}
    </div>
  );
  return (
    <Panel title={userText('tokens')} actions={actions} isFlush>
      <ResourceView of={tokens}>
        {(all) =>
          all.length === 0 ? (
            <Empty title={userText('noTokens')}>{userText('noTokensHint')}</Empty>
          ) : (
            <Table caption={userText('tokens')} columns={columns()} items={all} keyOf={({ id }) => id} />
          )
        }
      </ResourceView>
    </Panel>
  );
}

const columns = (): readonly Column<ListedAccessToken>[] => [
  {
    label: userText('type'),
    cell: ({ type, isCurrent, name, description }) => (
      <TwoLines detail={[name, description].filter(Boolean).join(': ') || undefined}>
        <span>{userText(isCurrent && type === 'session' ? 'thisSession' : type)}</span>
      </TwoLines>
    ),
  },
  {
    label: userText('user'),
    cell: ({ user, address }) => (
      <TwoLines detail={address && <span title={userText('address')}>{address}</span>}>
        <span>{user ?? '–'}</span>
      </TwoLines>
    ),
  },
  {
    label: userText('scope'),
    cell: ({ team, meshRole, role = meshRole, scope }) =>
      [meshRole ? userText('wholeMesh') : team, role && userText(role), scope && userText('registryOnly')]
        .filter(Boolean)
        .join(', '),
  },
  { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
  {
    label: userText('expires'),
    cell: ({ expiresAt, isExpired }) => (
      <TwoLines detail={isExpired ? t('token.expired') : undefined}>
        <span>{expiresAt === undefined ? userText('never') : formatDateTime(expiresAt, language.value)}</span>
      </TwoLines>
    ),
  },
  {
    label: t('column.actions'),
    isActions: true,
    cell: ({ id, name, type, meshRole }) =>
      (meshRole === undefined || me.value?.role === 'admin') && (
        <DialogButton label={t('token.revoke')} tone="danger">
          <ConfirmDialog
            title={userText('revokeTitle', { name: name ?? userText(type) })}
            action={t('token.revoke')}
            description={userText('revokeDescription')}
            onSubmit={() => call('revokeAccessToken', { params: { accessToken: id } })}
          />
        </DialogButton>
      ),
  },
];

function NewToken({ isRobot }: { readonly isRobot: boolean }) {
  const teams = [
    ...(isRobot ? [] : [{ value: '', label: userText('allTeams') }]),
    ...useTeamChoices(isRobot),
    ...(isRobot && me.value?.role === 'admin' ? [{ value: MESH, label: userText('wholeMesh') }] : []),
  ];
  const [name, setName] = useState('');
  const [description, setDescription] = useState('');
  const [team = teams[0]?.value ?? '', setTeam] = useState<string>();
  const isOfMesh = team === MESH;
  const [role, setRole] = useState<TeamRole>(isRobot ? 'developer' : 'admin');
  const [meshRole, setMeshRole] = useState<'guest' | 'admin'>('guest');
  const [isRegistryOnly, setRegistryOnly] = useState(false);
  const [days = isOfMesh ? '' : '90', setDays] = useState<string>();
  const onSubmit = async (): Promise<void> => {
    const { token } = await call('createAccessToken', {
      body: {
        type: isRobot ? 'robot' : 'personal',
        name,
        description: description.trim() || undefined,
        ...(isOfMesh ? { meshRole } : { team: team || undefined, role }),
        expiresInMs: days === '' ? undefined : Number(days) * DAY_MS,
        scope: isRegistryOnly ? 'registry' : undefined,
      },
    });
    refresh('listAccessTokens');
    showSecret(userText('tokenCreated'), userText('shownOnce'), token);
  };
  const hasValidDays = isCount(days, DAYS_MAX) || (isOfMesh && days === '');
  const isValid = isName(name) && hasValidDays && (!isRobot || team !== '');
  return (
    <ActionDialog
      title={userText(isRobot ? 'createRobot' : 'createToken')}
      action={userText('create')}
      canSubmit={isValid}
      onSubmit={onSubmit}
    >
      <p>{userText(isRobot ? 'robotDescription' : 'tokenDescription')}</p>
      <TextField
        label={t('form.name')}
        error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
        value={name}
        onText={setName}
      />
      <ChoiceField label={userText('team')} choices={teams} value={team} onChoice={setTeam} />
      {isOfMesh ? (
        <RoleField
          label={userText('meshRole')}
          hint={userText('robotRoleHint')}
          roles={['guest', 'admin']}
          value={meshRole}
          onRole={setMeshRole}
        />
      ) : (
        <RoleField
          label={userText(isRobot ? 'teamRole' : 'highestRole')}
          roles={teamRoles}
          value={role}
          onRole={setRole}
        />
      )}
      <TextField
        label={userText('days')}
        hint={isOfMesh ? userText('daysHint') : undefined}
        error={hasValidDays ? undefined : t('form.wholeNumber', { max: DAYS_MAX })}
        value={days}
        onText={setDays}
      />
      <TextField label={t('column.description')} value={description} onText={setDescription} />
      <CheckField label={userText('registryOnly')} isChecked={isRegistryOnly} onCheck={setRegistryOnly} />
    </ActionDialog>
  );
}
