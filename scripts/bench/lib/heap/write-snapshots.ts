import { once } from 'node:events';
import { join } from 'node:path';
import { waitFor } from '../../../../test/framework/wait.ts';

/**
 * usage: write-snapshots.ts FOLDER
 *
 * Makes an agent write `main.heapsnapshot` and `images.heapsnapshot` into FOLDER. Run it in the host's network namespace, after the
 * agent has opened its inspector. It uses the Chrome DevTools Protocol with the `NodeWorker` domain.
 */
const INSPECTOR = 'http://127.0.0.1:9229/json/list';
const TIMEOUT_MS = 120_000;
const WRITTEN = 1;

interface Message {
  readonly id?: number;
  readonly result?: { readonly exceptionDetails?: unknown };
  readonly params?: {
    readonly sessionId?: string;
    readonly workerInfo?: { readonly title: string };
    /** A message from a worker thread, as JSON. */
    readonly message?: string;
  };
}

const [folder = '.'] = process.argv.slice(2);

const write = (thread: string): string => {
  const path = JSON.stringify(join(folder, `${thread}.heapsnapshot`));
  const expression = `process.getBuiltinModule('node:v8').writeHeapSnapshot(${path})`;
  return JSON.stringify({ id: WRITTEN, method: 'Runtime.evaluate', params: { expression } });
};

const url = await waitFor('the inspector to listen', async () => {
  const response = await fetch(INSPECTOR).catch(() => undefined);
  const targets = (await response?.json()) as readonly { readonly webSocketDebuggerUrl: string }[] | undefined;
  return targets?.[0]?.webSocketDebuggerUrl;
});
const socket = new WebSocket(url);
const received: Message[] = [];
socket.onmessage = ({ data }) => {
  const message = JSON.parse(data) as Message;
  received.push(message.params?.message === undefined ? message : JSON.parse(message.params.message));
};
const send = (method: string, params: object) => socket.send(JSON.stringify({ id: 0, method, params }));
await once(socket, 'open');

send('NodeWorker.enable', { waitForDebuggerOnStart: false });
const sessionId = await waitFor(
  'the image thread to be named',
  () => received.find(({ params }) => params?.workerInfo?.title.endsWith('images'))?.params?.sessionId,
);
send('NodeWorker.sendMessageToWorker', { sessionId, message: write('images') });
socket.send(write('main'));
const replies = () => received.filter(({ id }) => id === WRITTEN);
await waitFor('both threads to write their heaps', () => replies().length === 2, TIMEOUT_MS);
socket.close();
const failed = replies().find(({ result }) => result === undefined || result.exceptionDetails !== undefined);
if (failed !== undefined) throw new Error(`a heap was not written: ${JSON.stringify(failed)}`);
