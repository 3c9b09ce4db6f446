import { labelKeys } from '../../agent/runtime/labels.ts';
import type { MemoryHost } from './memory-host.ts';

/** Checks that a host's engine never has more memory reserved than the host offers, or a port published twice. Returns the violations. */
export function violations({ name, engine, memoryBytes }: MemoryHost): string[] {
  const found: string[] = [];
  // A job's container releases its resources when it exits.
  const holders = engine.containers.filter(
    ({ state, labels }) => state !== 'exited' || !labels[labelKeys.spec]?.includes('"restart":"never"'),
  );
  const usedBytes = holders.reduce((sum, container) => sum + container.memoryBytes, 0);
  if (usedBytes > memoryBytes) found.push(`${name} promised ${usedBytes} bytes of ${memoryBytes}`);
  const ports = holders.flatMap((container) => container.ports.map((p) => `${p.host}/${p.protocol}`));
  const twice = ports.filter((port, index) => ports.indexOf(port) !== index);
  if (twice.length > 0) found.push(`${name} published ${twice.join(', ')} twice`);
  return found;
}
