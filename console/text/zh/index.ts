import { isMessage, render } from '../../../protocol/messages/template.ts';
import { apiMessages } from './api/index.ts';

export { problemTitles, zh } from './messages.ts';

/** Renders a message of the API in Chinese. Returns undefined if it is malformed or its code is unknown. */
export const translate = (message: unknown): string | undefined =>
  isMessage(message) ? render(apiMessages, message) : undefined;
