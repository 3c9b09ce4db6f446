import type { Detail } from '../messages/message.ts';

/** The response header with the warnings about a change. Each is URL-encoded JSON, and commas separate them. */
export const WARNINGS_HEADER = 'x-shoal-change-warnings';
/** By default, nginx refuses a response whose headers exceed 4 KiB. */
const HEADER_LENGTH_MAX = 3_000;

/** Encodes as many warnings as fit, starting with the first. */
export function encodeWarnings(warnings: readonly Detail[]): string {
  const texts = warnings.map((warning) => encodeURIComponent(JSON.stringify(warning)));
  while (texts.length > 1 && texts.join().length > HEADER_LENGTH_MAX) texts.pop();
  return texts.join();
}

export const decodeWarnings = (header: string | null | undefined): Detail[] =>
  header ? header.split(',').map((text) => JSON.parse(decodeURIComponent(text))) : [];
