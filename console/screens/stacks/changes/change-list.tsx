import { changedLines } from '../../../format/line-diff.ts';
import { t } from '../../../text/text.ts';
import type { Change } from './change.ts';
import { ChangeMark } from './change-mark.tsx';

const LINES_MAX = 500;

/** Lists changes, with a line diff of their texts. */
export const ChangeList = ({ changes }: { readonly changes: readonly Change[] }) => (
  <ul class="change-list">
    {changes.map((change, index) => (
      <li key={index}>
        <div class="row">
          <code class="wrap">{change.name}</code> <ChangeMark kind={change.kind} />
        </div>
        <Lines {...change} />
      </li>
    ))}
  </ul>
);

function Lines({ from, to }: Change) {
  const lines = changedLines(from ?? '', to ?? '').filter(({ sign }) => (sign === '+' ? to : from) !== undefined);
  const isNumbered = `${from}${to}`.includes('\n');
  return (
    <div class="diff">
      {lines.slice(0, LINES_MAX).map(({ sign, number, text }) => (
        <pre key={`${sign}${number}`} class={sign === '+' ? 'added' : 'removed'}>
          {isNumbered ? `${sign} ${String(number).padStart(3)}  ${text}` : `${sign} ${text}`}
        </pre>
      ))}
      {lines.length > LINES_MAX && <p>{t('topology.more', { more: lines.length - LINES_MAX })}</p>}
    </div>
  );
}
