import { labelKeys } from '../../agent/workloads/runtime/labels.ts';
import type { MemoryHost } from './memory-host.ts';

/** Checks that a host's engine never has more memory reserved than the host offers, or a port published twice. Returns the violations. */
export function violations({ name, engine, memoryBytes }: MemoryHost): string[] {
  const found: string[] = [];
  // A job's container releases its resources when it exits.
  const holders = engine.containers.filter(
    ({ state, labels }) => state !== 'exited' || !labels[labelKeys.spec]?.includes('"restart":"never"'),
  );
  const usedBytes = holders.reduce((sum, container) => sum + container.memoryLimitBytes, 0);
  if (usedBytes > memoryBytes) found.push(`${name} promised ${usedBytes} bytes of ${memoryBytes}`);
  const ports = holders.flatMap((container) => container.ports.map((p) => `${p.host}/${p.protocol}`));
  const twice = ports.filter((port, index) => ports.indexOf(port) !== index);
  if (twice.length > 0) found.push(`${name} published ${twice.join(', ')} twice`);
  return found;
}

const CHECK_REFERENCES_MS = 10_000;
const CHECKS_TO_REPAIR = 4;

/** Checks that no app refers to a missing record for longer than a repair takes. A user may delete an image by force, so images are exempt. */
export class ReferentialIntegrity {
  #dueMs = 0;
  /** In how many checks in a row each reference was dangling. */
  #counts = new Map<string, number>();

  violations(hosts: readonly MemoryHost[], nowMs: number): string[] {
    if (nowMs < this.#dueMs) return [];
    this.#dueMs = nowMs + CHECK_REFERENCES_MS;
    const dangling = hosts.flatMap((host) =>
      // An agent of only the first areas does not have this.
      (host.agent?.services.platform.danglingReferences?.() ?? [])
        .filter(({ kind }) => kind !== 'image')
        .map(({ app, kind, name }) => `on ${host.name}, ${app} refers to the missing ${kind} ${name}`),
    );
    this.#counts = new Map(dangling.map((text) => [text, (this.#counts.get(text) ?? 0) + 1]));
    return [...this.#counts].flatMap(([text, count]) => (count > CHECKS_TO_REPAIR ? text : []));
  }
}
