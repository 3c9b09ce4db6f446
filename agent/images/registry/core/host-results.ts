import { type ErrorCode, ShoalError } from '../../../../protocol/errors.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { StepRecord } from '../../../../protocol/schemas/foundation/operation-step.ts';
import { formatBytes } from '../../../../protocol/units.ts';

const HOSTS_NAMED_MAX = 20;
/** The length limit for each host's error in the problem of a failed operation. */
const REASON_LENGTH_MAX = 200;

/** The step of a host, once it has ended. */
export type HostResult = Partial<StepRecord> & { readonly hostName: string };

/** What the problem of an operation needs to know about some of its hosts. It stays small, however many have failed. */
export interface Failures {
  readonly count: number;
  readonly codes: readonly string[];
  /** The errors of the first hosts. */
  readonly lines: readonly Message[];
}

const hasFailed = ({ state }: HostResult): boolean => state !== 'done';

/** Returns the failures of one batch of hosts. */
export function failuresOf(results: readonly HostResult[], earlier: readonly Failures[]): Failures {
  const failed = results.filter(hasFailed);
  const named = failed.slice(0, HOSTS_NAMED_MAX - earlier.flatMap(({ lines }) => lines).length);
  const lines = named.map((result) => {
    const text = fromDetail(toDetail(fromDetail({ detail: '', ...result }), REASON_LENGTH_MAX));
    return msg('common.labelled', { label: result.hostName, text });
  });
  return { count: failed.length, codes: [...new Set(failed.map(({ code = '' }) => code))], lines };
}

/** Says what a batch has done, because the steps of its hosts are dropped when it ends. */
export function batchSummary(results: readonly HostResult[]): Message {
  const size = formatBytes(results.reduce((sum, { bytes = 0 }) => sum + bytes, 0));
  const failed = results.filter(hasFailed).map(({ hostName }) => hostName);
  if (failed.length === 0) return msg('images.batch-done', { size });
  return msg('images.batch-failed', { size, count: failed.length, hosts: failed.join(', ') });
}

/**
 * Returns the one error for all hosts that have failed, or undefined if none has.
 *
 * @param taskCode is used unless the hosts were only lost or too slow
 */
export function combinedError(
  batches: readonly Failures[],
  total: number,
  taskCode: ErrorCode,
): ShoalError | undefined {
  const count = batches.reduce((sum, batch) => sum + batch.count, 0);
  if (count === 0) return undefined;
  const named = batches.flatMap(({ lines }) => lines);
  const rest = count > named.length ? [msg('images.more-hosts', { count: count - named.length })] : [];
  const message = msg('common.lines', { lines: [msg('images.hosts-failed', { count, total }), ...named, ...rest] });
  const codes = batches.flatMap((batch) => batch.codes).filter((code) => code !== 'host-unreachable');
  if (codes.length === 0) return new ShoalError('host-unreachable', message);
  return new ShoalError(codes.every((code) => code === 'timeout') ? 'timeout' : taskCode, message);
}
