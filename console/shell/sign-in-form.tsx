import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Problem } from '../../protocol/schemas/foundation/common.ts';
import { problemOf } from '../api/problem.ts';
import { t } from '../text/text.ts';
import { lazy } from '../ui/lazy.tsx';
import { ProblemBox } from '../ui/problem-box.tsx';
import { LanguageChoice, ThemeChoice } from './preferences.tsx';

const CodeField = lazy(async () => (await import('../screens/foundation/users/code-field.tsx')).CodeField);

/** Tracks a sign-in attempt and its error. `code` is defined once the API has asked for a second factor. */
export function useAttempt() {
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<Problem>();
  const [code, setCode] = useState<string>();
  const run = (attempt: () => Promise<void>): void => {
    setBusy(true);
    setProblem(undefined);
    void attempt()
      .catch((error) => {
        const found = problemOf(error);
        if (found.codedDetail?.code === 'users.code-required' && code === undefined) setCode('');
        else setProblem(found);
      })
      .finally(() => setBusy(false));
  };
  return { isBusy, problem, run, code, setCode };
}

interface SignInFormProps {
  readonly title: string;
  readonly action: string;
  readonly attempt: ReturnType<typeof useAttempt>;
  readonly canSubmit: boolean;
  readonly onSubmit: () => Promise<void>;
  readonly children: ComponentChildren;
  readonly footer?: ComponentChildren;
}

/** The page around a form that signs the user in. */
export function SignInForm({ title, action, attempt, canSubmit, onSubmit, children, footer }: SignInFormProps) {
  const submit = (event: Event): void => {
    event.preventDefault();
    attempt.run(onSubmit);
  };
  return (
    <main class="sign-in">
      <form class="column" onSubmit={submit}>
        <div class="row spread">
          <span class="brand">
            <img src="./icon.svg" alt="" />
            Shoal
          </span>
          <span class="row">
            <LanguageChoice />
            <ThemeChoice />
          </span>
        </div>
        <h1>{title}</h1>
        {children}
        {attempt.code !== undefined && <CodeField value={attempt.code} onText={attempt.setCode} />}
        {attempt.problem !== undefined && <ProblemBox problem={attempt.problem} />}
        <button type="submit" class="primary" disabled={attempt.isBusy || !canSubmit}>
          {attempt.isBusy ? t('state.working') : action}
        </button>
        {footer}
      </form>
    </main>
  );
}
