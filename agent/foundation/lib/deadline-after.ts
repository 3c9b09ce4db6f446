/**
 * Returns a signal that aborts after `delayMs`. Use it instead of `AbortSignal.timeout` as an input to
 * `AbortSignal.any`: Node.js 26 leaks the combined signal if it is combined again, which every call to another host
 * does.
 */
export function deadlineAfter(delayMs: number): AbortSignal {
  const late = new AbortController();
  setTimeout(() => late.abort(new DOMException('The operation timed out.', 'TimeoutError')), delayMs).unref();
  return late.signal;
}
