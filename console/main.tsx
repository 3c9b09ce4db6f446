import { render } from 'preact';
import { Console } from './shell/console.tsx';
import { followChanges } from './store/changes.ts';
import { applyTheme } from './store/preferences.ts';
import { shareSignIn } from './store/share-sign-in.ts';
import { applyLanguage } from './text/text.ts';

applyTheme();
applyLanguage();
shareSignIn();
followChanges();
const root = document.getElementById('app');
if (root !== null) render(<Console />, root);
