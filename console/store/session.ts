import { signal } from '@preact/signals';
import type { Detail } from '../../protocol/messages/message.ts';

/** The token is kept in `sessionStorage`, not in a cookie, so other sites cannot send it. `share-sign-in.ts` shares it between tabs. */
const KEY = 'shoal-token';

/** The API token of the signed-in user. */
export const token = signal<string | undefined>(sessionStorage.getItem(KEY) ?? undefined);

/** True if the user was signed out because the API rejected the token. */
export const wasRefused = signal(false);

/** True once the API has said that this session must first set up a second factor. */
export const isSetupRequired = signal(false);

/** The team that gets the names that requests create. It is set only while a form offers the choice. */
export const chosenTeam = signal('');

export function signIn(value: string): void {
  isSetupRequired.value = false;
  sessionStorage.setItem(KEY, value);
  wasRefused.value = false;
  token.value = value;
}

/** Signs out after the API rejected the token. */
export function forgetToken(): void {
  // Other requests in flight with the same token are rejected too.
  if (token.peek() === undefined) return;
  wasRefused.value = true;
  signOut();
}

export function signOut(): void {
  sessionStorage.removeItem(KEY);
  token.value = undefined;
  changeWarnings.value = [];
}

/** The API's warnings about the user's changes, until the user closes them. */
export const changeWarnings = signal<readonly Detail[]>([]);
