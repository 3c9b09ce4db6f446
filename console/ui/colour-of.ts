import { theme } from '../store/preferences.ts';

/** Resolves a colour of `tokens.css` to `rgb(…)` in the current theme. A canvas cannot use CSS variables. */
export function colourOf(token: string): string {
  const probe = document.createElement('span');
  probe.style.color = `var(${token})`;
  document.body.append(probe);
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}

/** Calls back after the user or the operating system changes the theme. Returns a function that unsubscribes. */
export function onThemeChange(callback: () => void): () => void {
  let isStopped = false;
  const notify = (): void => void requestAnimationFrame(() => !isStopped && callback());
  const system = matchMedia('(prefers-color-scheme: dark)');
  system.addEventListener('change', notify);
  const end = theme.subscribe(notify);
  return () => {
    isStopped = true;
    system.removeEventListener('change', notify);
    end();
  };
}
