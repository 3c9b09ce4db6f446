import type { ComponentChildren } from 'preact';
import type { Problem } from '../../protocol/schemas/foundation/common.ts';
import { nextStep } from '../format/next-step.ts';
import { detailText, t, titleOf } from '../text/text.ts';
import { Icon } from './icon.tsx';

interface ProblemBoxProps {
  readonly problem: Problem;
  readonly children?: ComponentChildren;
}

/** Shows an error with its details and a suggested next step. */
export function ProblemBox({ problem, children }: ProblemBoxProps) {
  return (
    <div class="problem" role="alert">
      <Icon name="warning" />
      <div class="grow">
        <strong>{titleOf(problem)}</strong>
        <p class="lines">{detailText(problem)}</p>
        {problem.errors !== undefined && (
          <ul>
            {problem.errors.map((error) => (
              <li key={error.pointer}>
                <code>{error.pointer}</code> {detailText(error)}
              </li>
            ))}
          </ul>
        )}
        <p class="muted small">
          {t(nextStep(problem))} <code>{problem.code}</code>{' '}
          {problem.instance !== undefined && <code>{problem.instance}</code>}
        </p>
        {children}
      </div>
    </div>
  );
}
