import { useState } from 'preact/hooks';
import { isName } from '../../../../protocol/foundation/names.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { goTo } from '../../../store/router.ts';
import { teamText } from '../../../text/team-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import type { TeamProps } from './parts.tsx';
import { OwnerField } from './user-fields.tsx';

/** Creates a team, or changes its description and owner. */
export function TeamDialog({ team }: Partial<TeamProps>) {
  const [name, setName] = useState(team?.name ?? '');
  const [description, setDescription] = useState(team?.description ?? '');
  const [owner, setOwner] = useState(team?.owner ?? '');
  const submit = async () => {
    await call('putTeam', {
      params: { team: name },
      body: { description, ...(owner !== '' && owner !== team?.owner && { owner }) },
    });
    goTo(linkTo(['teams', name]));
  };
  return (
    <ActionDialog
      title={team?.name ?? teamText('create')}
      action={t('action.save')}
      canSubmit={isName(name)}
      onSubmit={submit}
    >
      <TextField
        label={t('form.name')}
        error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
        value={name}
        isReadOnly={team !== undefined}
        onText={setName}
      />
      <TextField label={t('column.description')} value={description} onText={setDescription} />
      <OwnerField {...(team && { team })} value={owner} onUser={setOwner} />
    </ActionDialog>
  );
}
