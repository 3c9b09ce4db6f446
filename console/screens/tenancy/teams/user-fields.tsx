import { linkTo } from '../../../store/link.ts';
import { canReadMesh } from '../../../store/permissions.ts';
import { useList } from '../../../store/resource.ts';
import { teamText } from '../../../text/team-text.ts';
import { PickField } from '../../../ui/pick-field.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { CheckList } from '../../data/backups/backup-fields.tsx';
import { choicesOf, isMeshAdmin, type TeamProps, useTeams } from './parts.tsx';

interface FieldProps {
  readonly value: string;
  readonly onUser: (user: string) => void;
}

/** Only a user who may read the mesh may list its users. */
const useUsers = () => useList('listUsers', { topics: ['members'], keyOf: ({ id }) => id });

const InviteNote = ({ reason }: { readonly reason: string }) => (
  <p class="muted">
    {reason} <a href={linkTo(['users'])}>{teamText('inviteUser')}</a>
  </p>
);

/** Picks a user who is not yet in a team. */
export function NewMemberField({ team, ...field }: TeamProps & FieldProps) {
  const taken = [...team.members, ...(team.invitations ?? [])].map(({ user }) => user);
  return canReadMesh() ? <AnyUserField taken={taken} {...field} /> : <KnownUserField taken={taken} {...field} />;
}

function AnyUserField({ taken, value, onUser }: FieldProps & { readonly taken: readonly string[] }) {
  return (
    <ResourceView of={useUsers()}>
      {(users) => {
        const names = users.map(({ name }) => name).filter((name) => !taken.includes(name));
        if (names.length === 0) return <InviteNote reason={teamText('noOtherUsers')} />;
        const choices = [{ value: '', label: teamText('chooseUser') }, ...choicesOf(names)];
        return <ChoiceField label={teamText('user')} value={value} choices={choices} onChoice={onUser} />;
      }}
    </ResourceView>
  );
}

/** A team's admin knows only the members of their own teams, and types any other name. */
function KnownUserField({ taken, value, onUser }: FieldProps & { readonly taken: readonly string[] }) {
  const known = new Set(useTeams().value?.flatMap(({ members }) => members.map(({ user }) => user)));
  return (
    <>
      <PickField
        label={teamText('user')}
        placeholder={teamText('chooseUser')}
        choices={choicesOf([...known].filter((name) => !taken.includes(name)).sort())}
        other={{ choice: teamText('otherUser'), label: teamText('userName'), hint: teamText('otherUserHint') }}
        value={value}
        onValue={onUser}
      />
      <InviteNote reason={teamText('noAccount')} />
    </>
  );
}

/** Picks the owner of a team. Only a mesh admin may choose someone who is not a member. */
export function OwnerField({ team, ...field }: Partial<TeamProps> & FieldProps) {
  const canBeEmpty = team?.owner === undefined;
  if (isMeshAdmin()) return <AnyOwnerField canBeEmpty={canBeEmpty} {...field} />;
  return <OwnerChoice names={team?.members.map(({ user }) => user) ?? []} canBeEmpty={canBeEmpty} {...field} />;
}

type OwnerProps = FieldProps & { readonly canBeEmpty: boolean };

const AnyOwnerField = (props: OwnerProps) => (
  <OwnerChoice names={useUsers().value?.map(({ name }) => name) ?? []} {...props} />
);

const OwnerChoice = ({ names, canBeEmpty, value, onUser }: OwnerProps & { readonly names: readonly string[] }) => (
  <ChoiceField
    label={teamText('owner')}
    hint={teamText('ownerHint')}
    value={value}
    choices={[...(canBeEmpty ? [{ value: '', label: teamText('noOwner') }] : []), ...choicesOf(names)]}
    onChoice={onUser}
  />
);

/** Lets a mesh admin pick the first members of a team. */
export function FirstMembersField(props: {
  readonly value: readonly string[];
  readonly onChange: (users: string[]) => void;
}) {
  return (
    <ResourceView of={useUsers()}>
      {(users) =>
        users.length === 0 ? (
          <p class="muted">{teamText('noUsersYet')}</p>
        ) : (
          <CheckList label={teamText('firstMembers')} choices={choicesOf(users.map(({ name }) => name))} {...props} />
        )
      }
    </ResourceView>
  );
}
