import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { tabActivity } from '../../../console/store/tab-activity.ts';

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
  return { isActive: tabActivity(tab), turn };
}

it('a tab is active until it has been hidden for ten seconds in a row', () => {
  const { isActive, turn } = tabThatIs(false);
  turn(true);
  vi.advanceTimersByTime(9_000);
  turn(false);
  turn(true);
  vi.advanceTimersByTime(9_000);
  expect(isActive.value).toBe(true);
  vi.advanceTimersByTime(2_000);
  expect(isActive.value).toBe(false);
  turn(false);
  expect(isActive.value).toBe(true);
});

it('a tab that is opened in the background is inactive until it is shown', () => {
  const { isActive, turn } = tabThatIs(true);
  expect(isActive.value).toBe(false);
  turn(false);
  expect(isActive.value).toBe(true);
});
