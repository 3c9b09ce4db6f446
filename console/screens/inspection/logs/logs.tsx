import { useEffect, useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { saveFile } from '../../../api/files.ts';
import { downloadLog, type LogSource } from '../../../api/logs.ts';
import { problemOf } from '../../../api/problem.ts';
import { LogStream } from '../../../store/log-stream.ts';
import { route, setQuery } from '../../../store/router.ts';
import '../../../style/logs.css';
import { logText } from '../../../text/log-text.ts';
import { language, t } from '../../../text/text.ts';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { Status } from '../../../ui/status.tsx';
import { LogFilterBar } from './log-filter-bar.tsx';
import { filtersOf, logQueryOf } from './log-filters.ts';
import { LogList } from './log-list.tsx';
import { fileLine } from './row-text.ts';

export interface LogsViewProps {
  readonly source: LogSource;
  /** The name of the downloaded file, without an extension. */
  readonly name: string;
  /** The replicas that the user can filter by. Omit it for a single container. */
  readonly replicas?: readonly number[];
  /** True if a single replica has several containers, so that each line needs a name. */
  readonly hasExtras?: boolean;
}

/** Shows the log of one container, or the logs of all containers of one or several apps merged by time. */
export function LogsView({ source, name, replicas, hasExtras = false }: LogsViewProps) {
  const filters = filtersOf(route.value.query);
  const query = logQueryOf(filters);
  const streamKey = JSON.stringify([source, query]);
  const hasTimes = route.value.query.get('times') !== 'no';
  const [stream, setStream] = useState<LogStream>();
  const [isFollowed, setFollowed] = useState(true);
  const [problem, setProblem] = useState<Problem>();
  const [isTruncated, setTruncated] = useState(false);
  useEffect(() => {
    const opened = new LogStream(source, query);
    setStream(opened);
    setFollowed(true);
    return () => opened.stop();
  }, [streamKey]);
  const download = async (): Promise<void> => {
    setProblem(undefined);
    try {
      const file = await downloadLog(source, logQueryOf(filters, true), fileLine);
      setTruncated(file.isTruncated);
      saveFile(file.blob, `${name}.log`);
    } catch (error) {
      setProblem(problemOf(error));
    }
  };
  return (
    <div class="column-tight logs">
      <LogFilterBar filters={filters} replicas={replicas} hasTimes={hasTimes} onDownload={download} />
      {filters.containerName !== '' && (
        <p class="row small wrap">
          {logText('onlyContainer', { container: filters.containerName })}
          <button type="button" class="quiet" onClick={() => setQuery({ containerName: '' })}>
            {logText('allContainers')}
          </button>
        </p>
      )}
      {(replicas !== undefined || 'apps' in source) && filters.containerName === '' && (
        <p class="small muted">
          {logText((query.since ?? query.until) === undefined ? 'searchHint' : 'searchesHistory')}
        </p>
      )}
      {problem !== undefined && <ProblemBox problem={problem} />}
      {isTruncated && <p class="note">{t('logs.fileCut')}</p>}
      {stream?.problem.value !== undefined && <ProblemBox problem={stream.problem.value} />}
      {stream !== undefined && (
        <>
          <MissingHosts stream={stream} />
          <LogList
            key={streamKey}
            stream={stream}
            hasTimes={hasTimes}
            hasNames={replicas !== undefined || hasExtras}
            ofApp={'app' in source ? source : undefined}
            merged={'apps' in source ? source : undefined}
            isFollowed={isFollowed}
            onFollow={setFollowed}
          />
          <LogFoot stream={stream} isFollowed={isFollowed} hasFilter={filters.q !== ''} />
        </>
      )}
    </div>
  );
}

/** Names the hosts that did not answer, above the lines, because their own rows can be scrolled out of view. */
function MissingHosts({ stream }: { readonly stream: LogStream }) {
  void stream.version.value;
  const hosts = stream.missingHosts.join(', ');
  return hosts === '' ? null : (
    <p class="small" role="status">
      <Status tone="bad">{t('logs.missingHosts', { hosts })}</Status>
    </p>
  );
}

interface LogFootProps {
  readonly stream: LogStream;
  readonly isFollowed: boolean;
  readonly hasFilter: boolean;
}

/** Shows the stream's state, the line count, and any lines that are missing. */
function LogFoot({ stream, isFollowed, hasFilter }: LogFootProps) {
  void stream.version.value;
  const { rows, evicted, skipped } = stream.buffer;
  const state = stream.state.value;
  const tone = state === 'ended' ? 'idle' : state === 'reconnecting' ? 'busy' : isFollowed ? 'ok' : 'warn';
  const label = state === 'reading' ? (isFollowed ? 'logs.following' : 'logs.held') : (`logs.${state}` as const);
  return (
    <p class="row small muted wrap" role="status">
      <Status tone={tone}>{t(label)}</Status>
      {rows.length === 0 ? (
        <span>{t(hasFilter ? 'logs.noMatches' : 'logs.none')}</span>
      ) : (
        <span>{t('logs.kept', { rows: rows.length })}</span>
      )}
      {skipped > 0 && (
        <Status tone="warn">{t('logs.skipped', { lines: skipped.toLocaleString(language.value) })}</Status>
      )}
      {evicted > 0 && <span>{t('logs.evicted', { rows: evicted })}</span>}
    </p>
  );
}
