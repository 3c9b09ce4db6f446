import { useEffect } from 'preact/hooks';
import { userText } from '../../../text/user-text.ts';
import { TextField } from '../../../ui/text-field.tsx';

/** Asks for a code of the second factor, and takes the focus. */
export function CodeField(field: { readonly value: string; readonly onText: (code: string) => void }) {
  useEffect(() => document.querySelector<HTMLElement>('[autocomplete=one-time-code]')?.focus(), []);
  return <TextField label={userText('code')} hint={userText('codeHint')} autocomplete="one-time-code" {...field} />;
}
