import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';

/** About 100 KiB on the JavaScript heap. */
const chunk = () => Array.from({ length: 12_000 }, (_, index) => index + 0.5);

function loop(): never {
  for (;;);
}

/** Bugs that end a process, to put into a reconciler. */
export const fatalFaults = {
  loop,
  async 'loop-after-await'() {
    await delay(50);
    loop();
  },
  async 'loop-of-awaits'() {
    await delay(50);
    for (;;) await null;
  },
  'loop-in-timer': () => new Promise(() => setTimeout(loop, 50)),
  async heap() {
    await delay(50);
    for (const kept = []; ;) kept.push(chunk());
  },
  /** Other callbacks run between the allocations, and one of them may make the last. */
  async 'heap-over-turns'() {
    for (const kept = []; ; await nextTurn()) kept.push(Array.from({ length: 20 }, chunk));
  },
  exception: () => new Promise(() => setTimeout(() => JSON.parse(''), 50)),
  rejection: () => void Promise.reject(new Error('nobody handles this')),
} satisfies Record<string, () => unknown>;

export type FatalFault = keyof typeof fatalFaults;

/** Keeps making garbage in short callbacks, as a busy and innocent key does. */
export async function makeGarbage(): Promise<never> {
  for (; ; await nextTurn()) chunk();
}
