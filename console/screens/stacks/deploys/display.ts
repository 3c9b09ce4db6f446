import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { formatDateTime } from '../../../format/time.ts';
import type { Tone } from '../../../format/tone.ts';
import { linkTo } from '../../../store/link.ts';
import { stackText } from '../../../text/stack-text.ts';
import { language } from '../../../text/text.ts';

export const stackTones: Readonly<Record<Exclude<Stack['status'], 'deployed'> | 'waiting' | 'cancelled', Tone>> = {
  deploying: 'busy',
  removing: 'busy',
  waiting: 'warn',
  failed: 'bad',
  cancelled: 'idle',
  empty: 'idle',
  'in-bin': 'idle',
};

/** Formats the time at which a stack is removed automatically. */
export const formatExpiry = ({ expiresAt, preview }: Pick<Stack, 'expiresAt' | 'preview'>): string =>
  expiresAt === undefined ? stackText(preview ? 'withPreview' : 'never') : formatDateTime(expiresAt, language.value);

export const pushLink = (stack: string, push: string): string => linkTo(['stacks', stack, 'pushes', push]);
