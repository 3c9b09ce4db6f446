// Decides whether a new app is deployed again after its container has exited three times.
//
// Docker Compose restarts a container until its database is up, and many files rely on that in place of `depends_on`.
// So an attempt fails the deploy only if it began when the other apps were up:
//
// - An app is deployed again if another one has come up since its attempt began. It waits while another one may still come up.
// - Nothing shows when an app without a health check and a published port is up. It counts as up 30 s after its start.
// - Apps that have exited do not wait for each other. For example, a server and a worker with the same broken image fail together.

/** The times after the start of an unchecked app at which the others are tried. Most databases need only the first or second. */
const UNCHECKED_UP_MS = [3_000, 13_000, 30_000];
/** The last attempt waits for all other apps. */
const ATTEMPTS_MAX = 6;

/** How far a deploy has come with starting an app. Times are on the monotonic clock. */
export type AppStart =
  | { readonly is: 'starting' }
  | { readonly is: 'ready'; readonly sinceMs: number; readonly isChecked: boolean }
  | { readonly is: 'exited'; readonly attempt: number; readonly beganMs: number };

type Exited = Extract<AppStart, { is: 'exited' }>;

function upTimesOf(start: AppStart): number[] {
  if (start.is !== 'ready') return [];
  return start.isChecked ? [start.sinceMs] : UNCHECKED_UP_MS.map((ms) => start.sinceMs + ms);
}

/** Decides what an app does whose attempt has failed. `others` are the other apps that the deploy has begun, without those that have failed. */
export function nextAttempt(own: Exited, others: readonly AppStart[], nowMs: number): 'now' | 'wait' | 'never' {
  const upTimesMs = others.flatMap(upTimesOf);
  const hasNewChance = ({ attempt, beganMs }: Exited) =>
    attempt < ATTEMPTS_MAX && upTimesMs.some((atMs) => atMs > beganMs && atMs <= nowMs);
  const isAnyStarting = upTimesMs.some((atMs) => atMs > nowMs) || others.some(({ is }) => is === 'starting');
  if (own.attempt >= ATTEMPTS_MAX) return 'never';
  if (hasNewChance(own)) return isAnyStarting && own.attempt === ATTEMPTS_MAX - 1 ? 'wait' : 'now';
  return isAnyStarting || others.some((other) => other.is === 'exited' && hasNewChance(other)) ? 'wait' : 'never';
}
