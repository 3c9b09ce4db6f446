import { useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { problemOfNew } from '../../../api/problem.ts';
import { goTo } from '../../../store/router.ts';
import { newText } from '../../../text/new-text.ts';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { Status } from '../../../ui/status.tsx';

/** Submits a form that has no plan, and opens the link that `start` returns. Render `footer` at the end of the form. */
export function useSubmit(action: string, isValid: boolean, start: () => Promise<string>) {
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<Problem>();
  const submit = (event: Event): void => {
    event.preventDefault();
    setBusy(true);
    setProblem(undefined);
    start()
      .then(goTo, (error: unknown) => setProblem(problemOfNew(error)))
      .finally(() => setBusy(false));
  };
  const footer = (
    <>
      {problem && <ProblemBox problem={problem} />}
      <div class="row new-buttons">
        <button type="submit" class="primary" disabled={isBusy || !isValid}>
          {action}
        </button>
        <span role="status">{isBusy && <Status tone="busy">{newText('starting')}</Status>}</span>
      </div>
    </>
  );
  return { submit, footer };
}
