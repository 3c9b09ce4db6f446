import { formatNotice } from '../../../protocol/compose/format-notice.ts';
import type { StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import type { Session } from '../session.ts';
import { printable } from '../view/format.ts';

const TONES = { note: 'dim', warning: 'busy', error: 'bad' } as const;

/** Prints notices to stderr, with errors last. -q and --json leave only the errors. */
export function printNotices(session: Session, notices: readonly StackNotice[]): void {
  for (const [level, tone] of Object.entries(TONES)) {
    for (const notice of notices.filter((each) => each.level === level)) {
      const line = `${session.paint(tone, level)}: ${printable(formatNotice(notice)).replaceAll('\n', '\n  ')}`;
      if (level === 'error') session.io.err.write(`${line}\n`);
      else session.info(line);
    }
  }
}
