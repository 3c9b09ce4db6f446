import { createApi } from '../../../../agent/daemon/api.ts';
import { listConsoleFiles } from '../../../../agent/daemon/console-files.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { SyntheticMesh } from '../../../../test/framework/synthetic-mesh.ts';

// Serves the API of a synthetic mesh in its own process, so that its memory and CPU can be measured separately.
// It sends its URL to the parent once, and changes N containers when it receives `{flip: N}`.

const mesh = new SyntheticMesh({ hosts: 300, containersPerHost: 10, apps: 60 });
const api = await createApi({ platform: mesh, log: silentLog, console: await listConsoleFiles() });
const url = await api.listen({ host: '127.0.0.1', port: 0 });
/** A step size that visits every container, each time on a different host. */
const STRIDE = 577;
let at = 0;

process.on('message', (message: { readonly flip: number }) => {
  for (let done = 0; done < message.flip; done++) {
    at += STRIDE;
    mesh.flip(at);
  }
});
process.on('disconnect', () => void api.close().then(() => process.exit()));
process.send?.({ url });
