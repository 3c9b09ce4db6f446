import { useState } from 'preact/hooks';
import { editText } from '../../../text/edit-text.ts';
import { CheckField } from '../../../ui/check-field.tsx';

/** Asks before changes go on top of a deploy that was made while the user was editing. `conflict` describes that deploy. */
export function useConflict(conflict: string | undefined) {
  const [accepted, setAccepted] = useState<string>();
  const isAccepted = conflict === undefined || accepted === conflict;
  const field = conflict !== undefined && (
    <div class="note tone-warn column-tight">
      <p class="wrap">{conflict}</p>
      <CheckField
        label={editText('acceptConflict')}
        isChecked={isAccepted}
        onCheck={(isChecked) => setAccepted(isChecked ? conflict : undefined)}
      />
    </div>
  );
  return { isAccepted, field };
}
