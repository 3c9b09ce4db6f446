import { editText } from '../../../text/edit-text.ts';

/** Shows or masks the values of variables. */
export function ShowValues({
  isShown,
  onChange,
}: {
  readonly isShown: boolean;
  readonly onChange: (isShown: boolean) => void;
}) {
  return (
    <button type="button" onClick={() => onChange(!isShown)}>
      {editText(isShown ? 'hideValues' : 'showValues')}
    </button>
  );
}
