import { useEffect, useLayoutEffect } from 'preact/hooks';
import { usePermissions } from '../store/permissions.ts';
import { route } from '../store/router.ts';
import { token } from '../store/session.ts';
import { t } from '../text/text.ts';
import { closeDialog, DialogOutlet } from '../ui/dialog.tsx';
import { lazy } from '../ui/lazy.tsx';
import { closeMenu, MenuOutlet } from '../ui/menu.tsx';
import { Banners } from './banners.tsx';
import { Header } from './header.tsx';
import { Nav } from './nav.tsx';
import { Screen } from './screen.tsx';
import { registerShortcuts } from './shortcuts.tsx';
import { SignIn } from './sign-in.tsx';

const AcceptInvitation = lazy(async () => (await import('../screens/users/accept-invitation.tsx')).AcceptInvitation);

/** The root component. It shows the sign-in form, or the layout with the screen that the URL selects. */
export function Console() {
  const [noun] = route.value.parts;
  if (noun === 'invite' || noun === 'reset') return <AcceptInvitation />;
  return token.value === undefined ? <SignIn /> : <Layout />;
}

function Layout() {
  usePermissions();
  // Register the shortcuts before the first paint, so that no keystroke is lost.
  useLayoutEffect(registerShortcuts, []);
  // Close dialogs and menus on sign-out, so that the next user does not see them.
  useEffect(
    () => () => {
      closeDialog();
      closeMenu();
    },
    [],
  );
  const path = route.value.parts.join('/');
  // After navigation, scroll to the top. Move the focus to the content if the focused link was removed.
  useEffect(() => {
    window.scrollTo(0, 0);
    if (document.activeElement === document.body) document.getElementById('main')?.focus({ preventScroll: true });
  }, [path]);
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
      <MenuOutlet />
      <DialogOutlet />
    </div>
  );
}
