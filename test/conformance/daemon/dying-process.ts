// usage: dying-process.ts DIRECTORY FAULT [outside]
// Runs a fault among busy keys, in the key `bad` or outside any.

import { existsSync, readFileSync } from 'node:fs';
import { DiskCrashRecorder } from '../../../agent/daemon/disk-crash-recorder.ts';
import { startWatchdog } from '../../../agent/daemon/watchdog.ts';
import { silentLog } from '../../../agent/foundation/lib/log.ts';
import { type FatalFault, fatalFaults, makeGarbage } from '../../framework/fatal-faults.ts';

const faults = {
  ...fatalFaults,
  kill: () => process.kill(process.pid, 'SIGKILL'),
  /** Fills the pretended limit outside the heap, and stands in for the kernel's OOM killer. */
  buffers() {
    const kept = Buffer.alloc(300 * 1024 ** 2, 1);
    const peakFile = `${directory}/peak-memory`;
    const peakKiB = () => Number(existsSync(peakFile) && readFileSync(peakFile, 'utf8'));
    while (peakKiB() * 1024 < kept.length);
    process.kill(process.pid, 'SIGKILL');
  },
};
const [directory, fault, place] = process.argv.slice(2) as [string, FatalFault | 'kill' | 'buffers', string?];
process.constrainedMemory = () => 400 * 1024 ** 2;

const recorder = new DiskCrashRecorder(directory, '1', { ...silentLog, warn: console.error });
if (fault.startsWith('loop')) startWatchdog(silentLog, recorder.watchdogFile, 1_000);
recorder.setTracing(true);
const run = (key: string, work: () => unknown) => recorder.run({ controller: 'test', key }, work);
run('before', makeGarbage);
setTimeout(() => {
  if (place === 'outside') faults[fault]();
  else run('bad', faults[fault]);
  run('after', makeGarbage);
}, 20);
