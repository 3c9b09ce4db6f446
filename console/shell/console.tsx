import { useEffect, useLayoutEffect } from 'preact/hooks';
import { pendingCounts } from '../store/pending-changes.ts';
import { usePermissions } from '../store/permissions.ts';
import { route } from '../store/router.ts';
import { isSetupRequired, token } from '../store/session.ts';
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

const AcceptInvitation = lazy(
  async () => (await import('../screens/foundation/users/accept-invitation.tsx')).AcceptInvitation,
);
const RequiredSetup = lazy(
  async () => (await import('../screens/foundation/users/second-factor-setup.tsx')).RequiredSetup,
);
const OtherChanges = lazy(async () => (await import('../screens/stacks/changes/changes-bar.tsx')).OtherChanges);
const RouteSignIn = lazy(async () => (await import('../screens/traffic/network/route-sign-in.tsx')).RouteSignIn);

/** The root component. It shows the sign-in form, or the layout with the screen that the URL selects. */
export function Console() {
  const [noun] = route.value.parts;
  if (noun === 'invite' || noun === 'reset') return <AcceptInvitation />;
  // The name is shown above the password field, so a link must not be able to put a sentence there.
  const host = noun === 'route-sign-in' ? route.value.query.get('host')?.match(/^[a-z\d.-]{1,253}$/)?.[0] : undefined;
  if (token.value === undefined) return <SignIn host={host} />;
  if (isSetupRequired.value) return <RequiredSetup />;
  return host === undefined ? <Layout /> : <RouteSignIn key={location.hash} host={host} />;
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
        {pendingCounts.value.size > 0 && <OtherChanges />}
        <Screen />
      </main>
      <MenuOutlet />
      <DialogOutlet />
    </div>
  );
}
