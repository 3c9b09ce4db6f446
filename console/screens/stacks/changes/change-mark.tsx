import { editText } from '../../../text/edit-text.ts';
import type { Change } from './change.ts';

const tones = { added: 'ok', changed: 'warn', removed: 'bad' } as const;

/** Says what the next deploy does to a variable or a file. */
export const ChangeMark = ({ kind }: { readonly kind: Change['kind'] | undefined }) =>
  kind === undefined ? null : <span class={`badge tone-${tones[kind]}`}>{editText(kind)}</span>;
