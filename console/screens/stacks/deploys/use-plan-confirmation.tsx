import { useState } from 'preact/hooks';
import type { StackPlan } from '../../../../protocol/schemas/stacks/stack.ts';
import { stackText } from '../../../text/stack-text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { MessageText } from '../../../ui/message-text.tsx';

/** Asks before a plan removes something. Render `field`, and send `acceptedRisks` once `isConfirmed` is true. */
export function usePlanConfirmation(plan: StackPlan | undefined) {
  const [confirmed, setConfirmed] = useState('');
  const losses = plan?.risks?.filter(({ needsConfirmation }) => needsConfirmation) ?? [];
  const key = losses.map(({ id }) => id).join();
  const field = losses.length > 0 && (
    <div class="note column-tight">
      {losses.map((loss) => (
        <p key={loss.id} class="wrap">
          <MessageText of={loss} />
        </p>
      ))}
      <CheckField
        label={stackText('acceptLosses')}
        isChecked={confirmed === key}
        onCheck={(isChecked) => setConfirmed(isChecked ? key : '')}
      />
    </div>
  );
  return { isConfirmed: key === '' || confirmed === key, acceptedRisks: plan?.risks?.map(({ id }) => id) ?? [], field };
}
