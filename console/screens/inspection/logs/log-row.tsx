import { useLayoutEffect, useRef } from 'preact/hooks';
import type { LogLine, LogMissing } from '../../../../protocol/schemas/inspection/logs.ts';
import { extraNameIn } from '../../../../protocol/workloads/extra-containers.ts';
import { formatDateTime } from '../../../format/time.ts';
import type { AppName } from '../../../store/lists.ts';
import type { LogRow } from '../../../store/log-buffer.ts';
import { language, t } from '../../../text/text.ts';
import { MessageText } from '../../../ui/message-text.tsx';
import { VersionName } from '../../workloads/apps/use-app-data.ts';
import { Coloured } from './coloured.tsx';
import { appLabel, asJson, dayAndTime, looksLikeJson, type MergedApps, replicaColour, rowPart } from './row-text.ts';

interface LogRowProps {
  readonly row: LogRow;
  readonly hasTimes: boolean;
  /** Prefixes each line with its replica and host, for logs of several containers. */
  readonly hasNames: boolean;
  /** The app of all lines. Without it, they do not name their version. */
  readonly ofApp?: AppName | undefined;
  /** Prefixes each line with its app. */
  readonly merged?: MergedApps | undefined;
  readonly isOpen: boolean;
  readonly onToggle: (seq: number) => void;
  /** Reports the height of an expanded row's details. */
  readonly onMeasure: (seq: number, px: number) => void;
}

export function LogRowView(props: LogRowProps) {
  const { row } = props;
  if ('skipped' in row) {
    return (
      <div class="log-row note-row">⋯ {t('logs.skipped', { lines: row.skipped.toLocaleString(language.value) })}</div>
    );
  }
  if (row.entry.type === 'missing') return <MissingRow missing={row.entry} />;
  return <LineRow {...props} seq={row.seq} line={row.entry} />;
}

function MissingRow({ missing: { container, hostName, code, at, ...reason } }: { readonly missing: LogMissing }) {
  return (
    <div class="log-row note-row" title={code}>
      ⚠ {container !== '' && (at === undefined ? t('logs.missing', { container, host: hostName }) : `${container}:`)}{' '}
      <MessageText of={reason} />
    </div>
  );
}

type LineRowProps = LogRowProps & { readonly seq: number; readonly line: LogLine };

function LineRow({ seq, line, hasTimes, hasNames, ofApp, merged, isOpen, onToggle, onMeasure }: LineRowProps) {
  const { at, text, stream, replica, version, hostName, isCut } = line;
  const origin = line.source ?? (stream === 'stderr' ? stream : undefined);
  const app = merged && appLabel(line, merged);
  const isJson = looksLikeJson(text);
  return (
    <>
      <div class="log-row" data-seq={seq}>
        <button
          type="button"
          class="log-toggle"
          aria-expanded={isOpen}
          aria-label={t('logs.details')}
          onClick={() => onToggle(seq)}
        >
          {isJson ? '{}' : isOpen ? '▾' : '▸'}
        </button>
        {hasTimes && <time dateTime={at}>{dayAndTime(at, Date.now())}</time>}
        {app && <span class={`source source-${app.colour}`}>{app.text}</span>}
        {hasNames && (
          <span class={`source source-${replicaColour(line)}`}>
            #{replica} {ofApp && version !== undefined && <VersionName {...ofApp} version={version} />} {hostName}{' '}
            {extraNameIn(line.container)}
          </span>
        )}
        {origin !== undefined && <span class="origin">{origin}</span>}
        <span class="log-text">
          <Coloured text={rowPart(text)} />
          {isCut && ' …'}
        </span>
      </div>
      {isOpen && <Details line={line} onMeasure={(px) => onMeasure(seq, px)} />}
    </>
  );
}

/** Shows the whole line, pretty-printed if it is JSON, with its time and source. */
function Details({ line, onMeasure }: { readonly line: LogLine; readonly onMeasure: (px: number) => void }) {
  const ref = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return;
    const observer = new ResizeObserver(() => onMeasure(element.offsetHeight));
    observer.observe(element);
    return () => observer.disconnect();
  }, [line]);
  const json = asJson(line.text);
  return (
    <div ref={ref} class="log-details">
      <p class="small muted">
        {formatDateTime(line.at, language.value)} · {line.container} · {line.hostName} · {line.source ?? line.stream}
        {line.isCut && ` · ${t('logs.cut')}`}
      </p>
      <pre>{json ?? <Coloured text={line.text} />}</pre>
    </div>
  );
}
