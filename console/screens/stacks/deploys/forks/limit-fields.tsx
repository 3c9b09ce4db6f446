import { FORK_LIMITS, type ForkLimit } from '../../../../../protocol/data/fork-limits.ts';
import { forkText } from '../../../../text/fork-text.ts';
import { CheckField } from '../../../../ui/check-field.tsx';

interface Props {
  readonly limits: readonly ForkLimit[];
  readonly onChange: (limits: ForkLimit[]) => void;
}

/** Lets the user choose the limits of a fork. */
export const LimitFields = ({ limits, onChange }: Props) => (
  <>
    <p class="muted small">{forkText('limitsHint')}</p>
    {FORK_LIMITS.map((limit) => (
      <CheckField
        key={limit}
        label={forkText(`limit.${limit}`)}
        isChecked={limits.includes(limit)}
        onCheck={(isChecked) =>
          onChange(FORK_LIMITS.filter((each) => (each === limit ? isChecked : limits.includes(each))))
        }
      />
    ))}
  </>
);
