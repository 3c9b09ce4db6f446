import { useEffect, useState } from 'preact/hooks';
import type { ApiQuery } from '../../protocol/api-client.ts';
import type { Problem } from '../../protocol/schemas/foundation/common.ts';
import type { AccessLogEntry, AccessLogLine, AccessLogNotice } from '../../protocol/schemas/inspection/access-log.ts';
import { open } from '../api/client.ts';
import { lineSplitter } from '../api/logs.ts';
import { problemOf } from '../api/problem.ts';
import { followStream } from './follow-stream.ts';
import type { AppName } from './lists.ts';
import { whileActive } from './while-active.ts';

export const ACCESS_LOG_ROWS = 100;
const RENDER_MS = 250;
const READ_TIMEOUT_MS = 60_000;

interface AccessLog {
  /** Newest first. Undefined while loading. */
  readonly lines?: readonly AccessLogLine[];
  /** The latest notice of each host and kind. */
  readonly notices: readonly AccessLogNotice[];
  readonly problem?: Problem | undefined;
}

/** Reads the newest requests of an app. With `follow` in the query, it keeps them up to date. */
export function useAccessLog(params: AppName, filters: ApiQuery<'readAccessLog'>): AccessLog {
  const [log, setLog] = useState<AccessLog>({ notices: [] });
  useEffect(() => {
    const request = { params, query: { ...filters, tail: ACCESS_LOG_ROWS } };
    const notices = new Map<string, AccessLogNotice>();
    let lines: AccessLogLine[] = [];
    let timer: ReturnType<typeof setTimeout> | undefined;
    const render = () => {
      timer = undefined;
      lines = lines.sort((a, b) => Date.parse(a.at) - Date.parse(b.at)).slice(-ACCESS_LOG_ROWS);
      setLog({ lines: lines.toReversed(), notices: [...notices.values()] });
    };
    const add = (entry: AccessLogEntry) => {
      if (entry.type === 'line') lines.push(entry);
      else if (entry.kind === 'resumed') notices.delete(`${entry.hostName} missing`);
      else {
        // A host reports its dropped lines once its disk works again.
        if (entry.kind === 'dropped') notices.delete(`${entry.hostName} failing`);
        notices.set(`${entry.hostName} ${entry.kind}`, entry);
      }
      timer ??= setTimeout(render, RENDER_MS);
    };
    // Each connection starts with the newest lines again.
    const restart = () => {
      clearTimeout(timer);
      notices.clear();
      lines = [];
      timer = setTimeout(render, 4 * RENDER_MS);
    };
    const fail = (problem: Problem | undefined) => setLog((before) => ({ ...before, problem }));
    const readOnce = async (signal: AbortSignal) => {
      const text = await (await open('readAccessLog', { ...request, signal, timeoutMs: READ_TIMEOUT_MS })).text();
      restart();
      for (const line of lineSplitter()(text)) add(JSON.parse(line));
      render();
    };
    setLog({ notices: [] });
    const stop = whileActive((signal) => {
      if (filters.follow === undefined) readOnce(signal).catch((error) => signal.aborted || fail(problemOf(error)));
      else
        void followStream('readAccessLog', signal, {
          request,
          onConnect: restart,
          onEvent: ({ event, data }) => event !== 'end' && add(data),
          onDisconnect: fail,
        });
    });
    return () => {
      stop();
      clearTimeout(timer);
    };
  }, [JSON.stringify([params, filters])]);
  return log;
}
