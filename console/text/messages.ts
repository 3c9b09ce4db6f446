import type { en } from './en.ts';

export type MessageKey = keyof typeof en;
/** All messages of one language. */
export type Messages = Readonly<Record<MessageKey, string>>;

/** Fills in the `{placeholders}` of a message. Values are inserted as plain text. */
export const fill = (message: string, values: Readonly<Record<string, string | number>>): string =>
  message.replaceAll(/\{(\w+)\}/g, (placeholder, name: string) => String(values[name] ?? placeholder));
