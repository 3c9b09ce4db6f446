import { useState } from 'preact/hooks';
import type { GrantUse } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import {
  isNamedPrivilege,
  namedPrivilegeKinds,
  pathOfPrivilege,
  privileges,
} from '../../../../protocol/tenancy/team-values.ts';
import { call } from '../../../api/client.ts';
import { useClusters } from '../../../store/lists.ts';
import { teamText } from '../../../text/team-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { ListField } from '../../workloads/fields/rows.tsx';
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
                <li key={each} title={isNamedPrivilege(each) ? undefined : teamText(`privilege.${each}`)}>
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
  const stateOf = (cluster: string) => {
    const held = team.grants.find((grant) => grant.cluster === cluster)?.privileges ?? [];
    const linesOf = (kind: string) =>
      held
        .filter(isNamedPrivilege)
        .filter((each) => each.startsWith(kind))
        .map(pathOfPrivilege)
        .join('\n');
    const granted = privileges.filter((each) => held.includes(each));
    return { cluster, held, granted, path: linesOf('path'), device: linesOf('device') };
  };
  const [state, setState] = useState(stateOf(initialCluster));
  const { cluster, held, granted } = state;
  const save = async () => {
    const named = namedPrivilegeKinds.flatMap((kind) =>
      state[kind].split('\n').flatMap((line) => (line.trim() === '' ? [] : (`${kind}:${line.trim()}` as const))),
    );
    const params = { team: team.name, cluster };
    const { uses, privileges: kept } = await call('setGrant', { params, body: { privileges: [...granted, ...named] } });
    // Stopping ends the approvals under each privilege that it names, so it must not name one that the team keeps.
    const revoked = held.filter((each) => !kept.includes(each));
    const stop = () => call('stopGrantUses', { params, body: { privileges: revoked } });
    if (uses.length > 0) openDialog(() => <UsesDialog uses={uses} onStop={stop} />);
  };
  return (
    <ActionDialog title={teamText('grants')} action={t('action.save')} canSubmit onSubmit={save}>
      <p>{teamText('grantsHint')}</p>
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
              ...state,
              granted: isChecked ? [...granted, privilege] : granted.filter((each) => each !== privilege),
            })
          }
        />
      ))}
      {namedPrivilegeKinds.map((kind) => (
        <ListField
          key={kind}
          label={teamText(`named.${kind}`)}
          hint={teamText(`namedHint.${kind}`)}
          value={state[kind]}
          onText={(text) => setState({ ...state, [kind]: text })}
        />
      ))}
    </ActionDialog>
  );
}

const UsesDialog = ({
  uses,
  onStop,
}: {
  readonly uses: readonly GrantUse[];
  readonly onStop: () => Promise<unknown>;
}) => (
  <ConfirmDialog
    title={teamText('stillUsed')}
    action={teamText('stopUses')}
    description={teamText('stopUsesDescription')}
    onSubmit={onStop}
  >
    <ul>
      {uses.map(({ kind, stack, name, id, privileges: used }) => {
        const path = [stack, name, id].filter(Boolean).join('/');
        return (
          <li key={path}>
            {teamText(`use.${kind}`)} <strong>{path}</strong>: {used.join(', ')}
          </li>
        );
      })}
    </ul>
  </ConfirmDialog>
);
