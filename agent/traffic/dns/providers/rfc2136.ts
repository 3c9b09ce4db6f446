import type { ExecFileException } from 'node:child_process';
import { execFile } from 'node:child_process';
import { msg } from '../../../../protocol/messages/message.ts';
import { splitServer } from '../core/zone-decisions.ts';
import { withParents } from './core/plan-changes.ts';
import { parseTransfer, updateLines } from './core/zone-text.ts';
import { type DnsProvider, ProviderError, type Rfc2136Access } from './dns-provider.ts';

const SERVER_TIMEOUT_SECONDS = 5;
const PROGRAM_TIMEOUT_MS = 30_000;
const TRANSFER_BYTES_MAX = 8 * 1_024 ** 2;
const REASON_LENGTH_MAX = 200;
const DIG_UNREACHABLE = 9;

/** Drives BIND's `dig` and `nsupdate`. A signed zone transfer reads the zone, because a wildcard makes plain queries ambiguous. */
export const rfc2136: DnsProvider<Rfc2136Access> = {
  async read(access, zone, signal) {
    const { server, keyName, algorithm, secret } = access;
    const { host, port } = splitServer(server);
    const options = `+noall +answer +tries=1 +time=${SERVER_TIMEOUT_SECONDS} -y ${algorithm}:${keyName}:${secret}`;
    for (const id of withParents(zone)) {
      const query = [`@${host} -p ${port} ${options} ${id}. AXFR`];
      const { status, output, reason } = await run('dig', ['-r', '-f', '-'], query, access, signal);
      if (status === DIG_UNREACHABLE || (status !== 0 && !output.includes('Transfer failed')))
        throw new ProviderError('host-unreachable', msg('dns-sync.unreachable', { server, reason }));
      const entries = parseTransfer(output, id);
      if (entries !== undefined) return { id, entries };
      if (/\sIN\s+SOA\s/.test(output))
        throw new ProviderError('host-unreachable', msg('dns-sync.invalid-response', { server }));
    }
    throw new ProviderError('invalid-request', msg('dns-sync.transfer-refused', { server, zone, keyName }));
  },

  async apply(access, zone, changes, signal) {
    const { server, keyName, algorithm, secret } = access;
    const { host, port } = splitServer(server);
    const header = [`server ${host} ${port}`, `key ${algorithm}:${keyName} ${secret}`, `zone ${zone.id}.`];
    const script = [...header, ...changes.flatMap(updateLines), 'send'];
    const args = ['-v', '-t', String(SERVER_TIMEOUT_SECONDS)];
    const { status, output, reason } = await run('nsupdate', args, script, access, signal);
    if (status === 0) return;
    if (/update failed|check-names failed|invalid owner name/.test(output))
      throw new ProviderError('conflict', msg('dns-sync.update-refused', { server, reason, keyName }));
    throw new ProviderError('host-unreachable', msg('dns-sync.unreachable', { server, reason }));
  },
};

/** Runs a program with these lines as its input, which keeps the key out of the process list. */
function run(program: string, args: string[], lines: string[], { secret }: Rfc2136Access, signal: AbortSignal) {
  if (lines.some((line) => !/^[ -~]+$/.test(line))) throw new Error(`a line for ${program} has a control character`);
  const options = { signal, timeout: PROGRAM_TIMEOUT_MS, maxBuffer: TRANSFER_BYTES_MAX };
  return new Promise<{ status: unknown; output: string; reason: string }>((resolve, reject) => {
    const child = execFile(program, args, options, (error, stdout, stderr) => {
      if (signal.aborted) return reject(signal.reason);
      if (error?.code === 'ENOENT')
        return reject(new ProviderError('not-ready', msg('dns-sync.program-missing', { program })));
      const output = stdout + stderr;
      // Both programs repeat a key that they cannot parse.
      const lastLine = output.trim().split('\n').at(-1)?.replaceAll(secret, '***').replace(/^;+ /, '') ?? '';
      const cause = systemErrorOf(error) ?? lastLine;
      resolve({ status: error === null ? 0 : error.code, output, reason: cause.slice(0, REASON_LENGTH_MAX) });
    });
    // The exit status reports why a program has stopped reading.
    child.stdin?.on('error', () => {}).end(`${lines.join('\n')}\n`);
  });
}

/** Returns why a program could not run to its end. An exit status is a number, and no such error. */
function systemErrorOf(error: ExecFileException | null): string | undefined {
  if (typeof error?.code === 'string') return error.code;
  return error?.killed ? 'ETIMEDOUT' : undefined;
}
