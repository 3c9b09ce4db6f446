import { useState } from 'preact/hooks';
import { isName } from '../../../../protocol/foundation/names.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { parseBytes, writeBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { edit } from '../../../api/edit.ts';
import { useStacks } from '../../../store/lists.ts';
import { refresh } from '../../../store/resource.ts';
import { sourceText } from '../../../text/source-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';
import { nameError } from '../new/new-parts.tsx';

const sizeText = (bytes: number | undefined): string => (bytes === undefined ? '' : writeBytes(bytes));
const isSizeOrEmpty = (text: string): boolean => text.trim() === '' || parseBytes(text) !== undefined;

/** Returns the fields that the dialog edits. Null means that the stack sets no value. */
const shownOf = (stack: Stack) => ({
  description: stack.description ?? '',
  defaultMemoryBytes: stack.defaultMemoryBytes ?? null,
  defaultMemoryReservationBytes: stack.defaultMemoryReservationBytes ?? null,
});

/** Edits the description and the memory defaults of a stack. Without `stack`, it creates one that has no source. */
export function EditStackDialog({ stack }: { readonly stack?: Stack }) {
  const [name, setName] = useState(stack?.name ?? '');
  const [description, setDescription] = useState(stack?.description ?? '');
  const [memory, setMemory] = useState(sizeText(stack?.defaultMemoryBytes));
  const [reservation, setReservation] = useState(sizeText(stack?.defaultMemoryReservationBytes));
  const stacks = useStacks().value ?? [];
  // Saving would replace the settings of the stack that has the name.
  const isTaken = stack === undefined && stacks.some((each) => each.name === name);
  return (
    <ActionDialog
      title={stack === undefined ? t('stack.create') : t('stack.editTitle', { name })}
      action={t('action.save')}
      canSubmit={isName(name) && !isTaken && isSizeOrEmpty(memory) && isSizeOrEmpty(reservation)}
      onSubmit={async () => {
        const typed = {
          description: description.trim(),
          defaultMemoryBytes: parseBytes(memory) ?? null,
          defaultMemoryReservationBytes: parseBytes(reservation) ?? null,
        };
        if (stack === undefined) await call('setStack', { params: { stack: name }, body: typed });
        else await edit('setStack', { stack: name }, shownOf(stack), typed);
        refresh('listStacks');
        refresh('getStack');
      }}
    >
      <TextField
        label={t('form.name')}
        error={isTaken ? sourceText('nameTaken') : nameError(name)}
        value={name}
        isReadOnly={stack !== undefined}
        onText={setName}
      />
      <TextField label={t('column.description')} value={description} onText={setDescription} />
      <QuantityField
        unit="size"
        label={t('stack.memory')}
        hint={t('stack.memoryHint')}
        error={isSizeOrEmpty(memory) ? undefined : t('form.invalid')}
        placeholder="256m"
        value={memory}
        onText={setMemory}
      />
      <QuantityField
        unit="size"
        label={t('stack.reservation')}
        hint={t('stack.reservationHint')}
        error={isSizeOrEmpty(reservation) ? undefined : t('form.invalid')}
        placeholder="128m"
        value={reservation}
        onText={setReservation}
      />
    </ActionDialog>
  );
}
