import type { ComponentChildren, JSX } from 'preact';
import type { TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';
import type { Team } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { me } from '../../../store/permissions.ts';
import { useList } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

export interface TeamProps {
  readonly team: Team;
}

export const useTeams = () => useList('listTeams', { topics: ['members', 'hosts'], keyOf: ({ name }) => name });

export const isMeshAdmin = (): boolean => me.value?.role === 'admin';

export const teamOfStack = (teams: readonly Team[], stack: string): Team | undefined =>
  teams.find(({ owned }) => owned.some(({ kind, name }) => kind === 'stack' && name === stack));

/** Returns the signed-in user's role in a team. A mesh admin counts as an admin of every team. */
export const roleIn = ({ members }: Team): TeamRole =>
  isMeshAdmin() ? 'admin' : (members.find(({ user }) => user === me.value?.id)?.role ?? 'guest');

export const choicesOf = (names: readonly string[]) => names.map((value) => ({ value, label: value }));

/** A button that opens its child as a dialog. */
export const DialogButton = ({ label, children }: { readonly label: string; readonly children: JSX.Element }) => (
  <button type="button" onClick={() => openDialog(() => children)}>
    {label}
  </button>
);

interface ConfirmButtonProps {
  readonly label: string;
  /** What the action is performed on. */
  readonly subject: string;
  readonly description: string;
  readonly onSubmit: () => Promise<unknown>;
}

export const ConfirmButton = ({ label, subject, ...dialog }: ConfirmButtonProps) => (
  <DialogButton label={label}>
    <ConfirmDialog title={`${label} ${subject}`} action={label} {...dialog} />
  </DialogButton>
);

interface ListPanelProps<T> {
  readonly title: string;
  readonly empty: string;
  readonly actions: ComponentChildren;
  readonly items: readonly T[];
  readonly keyOf: (item: T) => string;
  readonly columns: readonly Column<T>[];
  readonly rowActions: (item: T) => ComponentChildren;
}

export function ListPanel<T>({ title, empty, actions, items, keyOf, columns, rowActions }: ListPanelProps<T>) {
  const last: Column<T> = { label: t('column.actions'), isActions: true, cell: rowActions };
  return (
    <Panel title={title} isFlush actions={actions}>
      {items.length === 0 ? (
        <Empty title={empty} />
      ) : (
        <Table caption={title} columns={[...columns, last]} items={items} keyOf={keyOf} />
      )}
    </Panel>
  );
}
