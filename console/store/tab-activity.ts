import { type ReadonlySignal, signal } from '@preact/signals';

/**
 * How long a hidden tab stays connected, so that switching tabs briefly does not interrupt it. This is shorter than the request
 * timeout, so a request that waits for a free connection gets one before it fails.
 */
const HIDDEN_MS = 10_000;

/** The part of `document` that reports the tab's visibility. */
interface Tab {
  readonly hidden: boolean;
  addEventListener(name: 'visibilitychange', listener: () => void): void;
}

/**
 * Returns a signal that is true while the tab is visible, and for 10 s after it is hidden. A browser allows six connections per
 * origin for all tabs together, so inactive tabs close their streams. A tab opened in the background starts inactive.
 */
export function tabActivity(tab: Tab): ReadonlySignal<boolean> {
  const isActive = signal(!tab.hidden);
  let timer: ReturnType<typeof setTimeout> | undefined;
  tab.addEventListener('visibilitychange', () => {
    clearTimeout(timer);
    if (!tab.hidden) {
      isActive.value = true;
      return;
    }
    timer = setTimeout(() => {
      isActive.value = false;
    }, HIDDEN_MS);
  });
  return isActive;
}
