import { signIn, signOut, token } from './session.ts';

type Word =
  | { readonly type: 'ask' }
  | { readonly type: 'tell'; readonly token: string }
  | { readonly type: 'end'; readonly token: string };

/**
 * Shares the sign-in between the tabs of one origin. A new tab requests the token from the open tabs, and signing out in one tab
 * signs out all of them.
 */
export function shareSignIn(): void {
  const tabs = new BroadcastChannel('shoal-sign-in');
  const say = (word: Word): void => tabs.postMessage(word);
  let last = token.peek();
  let isAsking = last === undefined;
  token.subscribe((own) => {
    if (own !== undefined) isAsking = false;
    else if (last !== undefined) say({ type: 'end', token: last });
    last = own;
  });
  tabs.onmessage = ({ data }: MessageEvent<Word>) => {
    const own = token.peek();
    if (data.type === 'ask' && own !== undefined) say({ type: 'tell', token: own });
    if (data.type === 'tell' && isAsking) signIn(data.token);
    if (data.type === 'end' && data.token === own) signOut();
  };
  if (isAsking) say({ type: 'ask' });
}
