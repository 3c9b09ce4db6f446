import { effect, untracked } from '@preact/signals';
import { tabActivity } from './tab-activity.ts';

const isActive = tabActivity(document);

/** Runs `work` each time the tab becomes active, and aborts it when the tab becomes inactive. Returns a function that stops it. */
export function whileActive(work: (abortSignal: AbortSignal) => void): () => void {
  return effect(() => {
    if (!isActive.value) return;
    const controller = new AbortController();
    untracked(() => work(controller.signal));
    return () => controller.abort();
  });
}
