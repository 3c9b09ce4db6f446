// Preloaded into real agents. While the file in SHOAL_TEST_BUGS exists, the controllers that it names end the agent inside each key
// that has the name of its fault in it, such as `shop/loop-after-await`.

import childProcess from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import type { ControllerDefinition } from '../../../agent/foundation/lib/controllers/controller.ts';
import { fatalFaults } from '../../framework/fatal-faults.ts';

const path = process.env.SHOAL_TEST_BUGS ?? '';

export interface Bugs {
  readonly controllers: readonly string[];
  readonly fault: keyof typeof fatalFaults;
}

function plant(definition: ControllerDefinition): void {
  const reconcile = definition.reconcile.bind(definition);
  definition.reconcile = async (key, signal) => {
    const bugs: Bugs | undefined = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
    if (bugs?.controllers.includes(definition.name) && key.includes(bugs.fault)) await fatalFaults[bugs.fault]();
    return reconcile(key, signal);
  };
}

/** The bundle exports nothing, so this catches each queue as the runtime stores it under its controller's name. */
function plantInAllControllers(): void {
  const { set } = Map.prototype;
  Map.prototype.set = function (key, value) {
    if (typeof value?.stewardsChanged === 'function' && value.definition?.name === key) plant(value.definition);
    return set.call(this, key, value);
  };
}

/** Lets the watchdog miss two periods instead of five, which saves the test minutes. */
function hurryWatchdog(): void {
  const { spawn } = childProcess;
  const hurried = (program: string, args: string[], options: childProcess.SpawnOptions) =>
    spawn(program, program.endsWith('/shoal-watchdog') ? args.with(2, '2') : args, options);
  Object.assign(childProcess, { spawn: hurried });
  syncBuiltinESMExports();
}

if (process.argv.includes('agent') && process.argv.includes('run')) {
  plantInAllControllers();
  hurryWatchdog();
}
