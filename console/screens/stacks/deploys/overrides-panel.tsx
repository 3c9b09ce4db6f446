import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import type { FieldChange, OverrideSelector } from '../../../../protocol/schemas/stacks/stack-review.ts';
import { stackText } from '../../../text/stack-text.ts';
import { t } from '../../../text/text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { reviewSource } from './review.ts';
import { ReviewDialog } from './review-dialog.tsx';

const textOf = (value: string | undefined) =>
  value === undefined ? <span class="muted">{stackText('notSet')}</span> : <code class="wrap">{value}</code>;

/** Lists the changes that were made outside a stack's source. It shows nothing if there are none. */
export function OverridesPanel({ stack: { name, overrides = [] } }: { readonly stack: Stack }) {
  if (overrides.length === 0) return null;
  const columns: readonly Column<FieldChange>[] = [
    { label: stackText('app'), cell: ({ app }) => app },
    { label: stackText('field'), cell: ({ field }) => textOf(field) },
    { label: stackText('sourceValue'), cell: ({ from }) => textOf(from) },
    { label: stackText('liveValue'), cell: ({ to }) => textOf(to) },
    {
      label: t('column.actions'),
      isActions: true,
      cell: ({ app, field }) => <ResetButton name={name} reset={{ ...(app && { app }), field }} />,
    },
  ];
  return (
    <Panel title={stackText('overrides')} actions={<ResetButton name={name} reset={{}} />} isFlush>
      <Table
        caption={stackText('overrides')}
        columns={columns}
        items={overrides}
        keyOf={({ app, field }) => `${app} ${field}`}
      />
    </Panel>
  );
}

function ResetButton({ name, reset }: { readonly name: string; readonly reset: OverrideSelector }) {
  const action = stackText(reset.field ? 'reset' : 'resetAll');
  const dialog = () => (
    <ReviewDialog
      title={stackText('resetTitle', { name: reset.field ?? name })}
      action={action}
      load={() => reviewSource(name, { reset })}
    >
      <p>{stackText('resetDescription')}</p>
    </ReviewDialog>
  );
  return (
    <IfAllowed permission="stack.deploy">
      <button type="button" onClick={() => openDialog(dialog)}>
        {action}
      </button>
    </IfAllowed>
  );
}
