import { render } from 'preact';
import { Console } from './shell/console.tsx';
import { followChanges } from './store/changes.ts';
import { applyTheme } from './store/preferences.ts';
import { signIn, signOut, token } from './store/session.ts';
import { applyLanguage } from './text/text.ts';

applyTheme();
applyLanguage();

type TabMessage =
  | { readonly type: 'request' }
  | { readonly type: 'token'; readonly token: string }
  | { readonly type: 'sign-out'; readonly token: string };

/**
 * Shares the sign-in between the tabs of one origin. A new tab requests the token from the open tabs, and signing out in one tab
 * signs out all of them.
 */
function shareSignIn(): void {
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

shareSignIn();
followChanges();
const root = document.getElementById('app');
if (root !== null) render(<Console />, root);
