import { signIn, signOut, token } from './session.ts';

type TabMessage =
  | { readonly type: 'request' }
  | { readonly type: 'token'; readonly token: string }
  | { readonly type: 'sign-out'; readonly token: string };

/**
 * Shares the sign-in between the tabs of one origin. A new tab requests the token from the open tabs, and signing out in one tab
 * signs out all of them.
 */
export function shareSignIn(): void {
  const tabs = new BroadcastChannel('shoal-sign-in');
  const post = (message: TabMessage): void => tabs.postMessage(message);
  let last = token.peek();
  let isWaiting = last === undefined;
  token.subscribe((own) => {
    if (own !== undefined) isWaiting = false;
    else if (last !== undefined) post({ type: 'sign-out', token: last });
    last = own;
  });
  tabs.onmessage = ({ data }: MessageEvent<TabMessage>) => {
    const own = token.peek();
    if (data.type === 'request' && own !== undefined) post({ type: 'token', token: own });
    if (data.type === 'token' && isWaiting) signIn(data.token);
    if (data.type === 'sign-out' && data.token === own) signOut();
  };
  if (isWaiting) post({ type: 'request' });
}
