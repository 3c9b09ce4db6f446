import { effect, untracked } from '@preact/signals';
import { watchedOf } from './watched.ts';

const isWatched = watchedOf(document);

/** Runs `work` each time the tab becomes active, and aborts it when the tab becomes inactive. Returns a function that stops it. */
export function whileWatched(work: (over: AbortSignal) => void): () => void {
  return effect(() => {
    if (!isWatched.value) return;
    const over = new AbortController();
    untracked(() => work(over.signal));
    return () => over.abort();
  });
}
