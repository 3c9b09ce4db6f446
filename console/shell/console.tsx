import { useEffect, useLayoutEffect } from 'preact/hooks';
import { useRights } from '../store/rights.ts';
import { route } from '../store/router.ts';
import { token } from '../store/session.ts';
import { t } from '../text/text.ts';
import { closeDialog, DialogPlace } from '../ui/dialog.tsx';
import { closeMenu, MenuPlace } from '../ui/menu.tsx';
import { Banners } from './banners.tsx';
import { Header } from './header.tsx';
import { listenToKeys } from './keys.tsx';
import { Nav } from './nav.tsx';
import { Screen } from './screen.tsx';
import { SignIn } from './sign-in.tsx';

/** The root component. It shows the sign-in form, or the layout with the screen that the URL selects. */
export function Console() {
  return token.value === undefined ? <SignIn /> : <Frame />;
}

function Frame() {
  useRights();
  // Register the shortcuts before the first paint, so that no keystroke is lost.
  useLayoutEffect(listenToKeys, []);
  // Close dialogs and menus on sign-out, so that the next user does not see them.
  useEffect(
    () => () => {
      closeDialog();
      closeMenu();
    },
    [],
  );
  const place = route.value.parts.join('/');
  // After navigation, scroll to the top. Move the focus to the content if the focused link was removed.
  useEffect(() => {
    window.scrollTo(0, 0);
    if (document.activeElement === document.body) document.getElementById('main')?.focus({ preventScroll: true });
  }, [place]);
  return (
    <div class="shell">
      <a class="skip" href={location.hash || '#/'} onClick={() => document.getElementById('main')?.focus()}>
        {t('shell.skip')}
      </a>
      <Header />
      <Nav />
      <Banners />
      <main id="main" class="main" tabIndex={-1}>
        <Screen />
      </main>
      <MenuPlace />
      <DialogPlace />
    </div>
  );
}
