/**
 * A signal that is aborted after `delayMs`, to be joined with others by `AbortSignal.any`. Node.js 24 never lets go of what was
 * joined with an `AbortSignal.timeout` once that is joined again, as every call to another host does.
 */
export function deadlineAfter(delayMs: number): AbortSignal {
  const late = new AbortController();
  setTimeout(() => late.abort(new DOMException('The time is up.', 'TimeoutError')), delayMs).unref();
  return late.signal;
}
