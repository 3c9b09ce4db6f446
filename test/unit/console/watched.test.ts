import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { watchedOf } from '../../../console/store/watched.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

function tabThatIs(hidden: boolean) {
  let look = (): void => undefined;
  const tab = {
    hidden,
    addEventListener: (_name: string, listener: () => void) => {
      look = listener;
    },
  };
  const turn = (isHidden: boolean): void => {
    tab.hidden = isHidden;
    look();
  };
  return { isWatched: watchedOf(tab), turn };
}

it('a tab is active until it has been hidden for ten seconds in a row', () => {
  const { isWatched, turn } = tabThatIs(false);
  turn(true);
  vi.advanceTimersByTime(9_000);
  turn(false);
  turn(true);
  vi.advanceTimersByTime(9_000);
  expect(isWatched.value).toBe(true);
  vi.advanceTimersByTime(2_000);
  expect(isWatched.value).toBe(false);
  turn(false);
  expect(isWatched.value).toBe(true);
});

it('a tab that is opened in the background is inactive until it is shown', () => {
  const { isWatched, turn } = tabThatIs(true);
  expect(isWatched.value).toBe(false);
  turn(false);
  expect(isWatched.value).toBe(true);
});
