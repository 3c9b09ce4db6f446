import type { Session } from './session.ts';

/** Runs a command that the user normally ends with Ctrl-C, and treats that as success. */
export async function untilInterrupt(session: Session, work: () => Promise<void>): Promise<void> {
  let isStopped = false;
  const release = session.io.onInterrupt(() => {
    isStopped = true;
    session.end();
  });
  try {
    await work();
  } catch (error) {
    if (!isStopped) throw error;
  } finally {
    release();
  }
}
