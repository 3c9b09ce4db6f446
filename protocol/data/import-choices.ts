import type { Message } from '../messages/template.ts';

/** Returns the databases among which an import waits for a user to choose, from what the API says it is waiting for. */
export const importChoicesOf = (waiting: { readonly codedDetail?: Message } | undefined): string[] =>
  waiting?.codedDetail?.code === 'databases.waiting-for-choice'
    ? [waiting.codedDetail.params.names ?? []].flat().map(String)
    : [];
