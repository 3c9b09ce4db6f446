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
export function onColours(callback: () => void): () => void {
  let isOver = false;
  const later = (): void => void requestAnimationFrame(() => !isOver && callback());
  const system = matchMedia('(prefers-color-scheme: dark)');
  system.addEventListener('change', later);
  const end = theme.subscribe(later);
  return () => {
    isOver = true;
    system.removeEventListener('change', later);
    end();
  };
}
