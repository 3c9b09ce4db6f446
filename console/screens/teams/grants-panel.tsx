import { useState } from 'preact/hooks';
import { privileges } from '../../../protocol/team-values.ts';
import { call } from '../../api/client.ts';
import { useClusters } from '../../store/lists.ts';
import { teamText } from '../../text/team-text.ts';
import { t } from '../../text/text.ts';
import { CheckField } from '../../ui/check-field.tsx';
import { ActionDialog } from '../../ui/dialog.tsx';
import { ChoiceField } from '../../ui/text-field.tsx';
import { choicesOf, DialogButton, isMeshAdmin, ListPanel, type TeamProps } from './parts.tsx';

export function GrantsPanel({ team }: TeamProps) {
  const button = (label: string, cluster: string) =>
    isMeshAdmin() && (
      <DialogButton label={label}>
        <GrantDialog team={team} initialCluster={cluster} />
      </DialogButton>
    );
  return (
    <ListPanel
      title={teamText('grants')}
      empty={teamText('noGrants')}
      items={team.grants}
      keyOf={({ cluster }) => cluster}
      actions={button(teamText('addGrant'), 'default')}
      columns={[
        { label: t('cluster.one'), cell: ({ cluster }) => cluster },
        {
          label: teamText('grants'),
          cell: (grant) => (
            <ul class="labels">
              {grant.privileges.map((each) => (
                <li key={each} title={teamText(`privilege.${each}`)}>
                  {each}
                </li>
              ))}
            </ul>
          ),
        },
      ]}
      rowActions={({ cluster }) => button(t('action.edit'), cluster)}
    />
  );
}

function GrantDialog({ team, initialCluster }: TeamProps & { readonly initialCluster: string }) {
  const clusters = (useClusters().value ?? []).map(({ name }) => name);
  const stateOf = (cluster: string) => ({
    cluster,
    granted: team.grants.find((grant) => grant.cluster === cluster)?.privileges ?? [],
  });
  const [{ cluster, granted }, setState] = useState(stateOf(initialCluster));
  return (
    <ActionDialog
      title={teamText('grants')}
      action={t('action.save')}
      canSubmit
      onSubmit={() => call('setGrant', { params: { team: team.name, cluster }, body: { privileges: granted } })}
    >
      <ChoiceField
        label={t('cluster.one')}
        value={cluster}
        choices={choicesOf(['default', ...clusters])}
        onChoice={(name) => setState(stateOf(name))}
      />
      {privileges.map((privilege) => (
        <CheckField
          key={privilege}
          label={teamText(`privilege.${privilege}`)}
          isChecked={granted.includes(privilege)}
          onCheck={(isChecked) =>
            setState({
              cluster,
              granted: isChecked ? [...granted, privilege] : granted.filter((each) => each !== privilege),
            })
          }
        />
      ))}
    </ActionDialog>
  );
}
