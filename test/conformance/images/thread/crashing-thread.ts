import { existsSync } from 'node:fs';
import { workerData } from 'node:worker_threads';
import '../../../../agent/images/registry/thread/image-thread.ts';

// An image thread that throws an uncaught error once a file with this name exists.

const path = `${workerData.settings.directory}.crash`;
setInterval(() => {
  if (existsSync(path)) throw new Error('a bug');
}, 20);
