// The parts of scripts/try that ask the mesh. Results go to standard output, and progress and errors to standard error.
import assert from 'node:assert';
import { addUrls } from './add-urls.ts';
import { appUrl, connect, print } from './mesh.ts';
import { reportPowerCut, reportReturn } from './power.ts';
import {
  findExampleState,
  findHostWithoutData,
  showBids,
  showHosts,
  showLayers,
  showReplicas,
  showVotes,
  waitForApi,
} from './tour.ts';

const [name = '', argument = ''] = process.argv.slice(2);
const api = connect();

const commands: Readonly<Record<string, () => Promise<void>>> = {
  api: () => waitForApi(api),
  hosts: showHosts,
  'example-state': async () => print(await findExampleState(api)),
  ready: () => showReplicas(api),
  bids: () => showBids(api),
  layers: () => showLayers(api),
  votes: () => showVotes(api),
  'app-url': async () => print((await appUrl(api)).href),
  'host-without-data': async () => print(await findHostWithoutData(api)),
  off: () => reportPowerCut(api, argument),
  on: () => reportReturn(api, argument),
  'add-urls': () => addUrls(api, argument),
};

try {
  await (commands[name] ?? assert.fail(`there is no command '${name}'`))();
} catch (error) {
  process.stderr.write(`error: ${error instanceof Error ? error.message : error}\n`);
  // The traffic of a power cut may still be running.
  process.exit(1);
}
