import { useEffect, useState } from 'preact/hooks';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';
import { useOperation } from '../../../store/lists.ts';
import { LogStream } from '../../../store/log-stream.ts';
import { can } from '../../../store/permissions.ts';
import { useItem } from '../../../store/resource.ts';
import { newText } from '../../../text/new-text.ts';
import { sourceText } from '../../../text/source-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { MessageText } from '../../../ui/message-text.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { BuildLogPanel, LogText } from '../../stacks/builds/build-log-panel.tsx';
import { BuildStatus, buildLink } from '../../stacks/builds/build-table.tsx';
import { isAppOperation } from './subject.tsx';
import '../../../style/logs.css';

const RELEASE_COMMAND_LINES_MAX = 500;

/** Shows one build of a push, with its log. */
export function ImageBuild({ stack, buildId, services }: Push['builds'][number] & { readonly stack: string }) {
  const { value: build } = useItem('getBuild', { params: { stack, build: buildId }, topics: ['builds'] });
  if (build === undefined) return null;
  const title = sourceText('buildOf', { services: services.join(', ') });
  const actions = (
    <>
      <BuildStatus state={build.state} />
      <a href={buildLink(build)}>{t('column.detail')}</a>
    </>
  );
  // Each open log holds one of the browser's six connections, so queued builds get none.
  if (build.state !== 'queued' && can('config.read'))
    return <BuildLogPanel key={build.attempts.length} build={build} title={title} actions={actions} />;
  return (
    <Panel title={title} actions={actions} isFlush={build.detail === undefined}>
      <MessageText of={build} />
    </Panel>
  );
}

/** Shows the output of an app's release command. `operationId` is the operation that started its job. */
export function ReleaseCommandOutput({ app, operationId }: { readonly app: string; readonly operationId: string }) {
  const { value: operation } = useOperation(operationId);
  if (operation === undefined || !isAppOperation(operation) || operation.runId === undefined) return null;
  return <RunOutput stack={operation.stack} app={operation.app} run={operation.runId} releaseCommandOf={app} />;
}

function RunOutput({
  releaseCommandOf,
  ...source
}: Readonly<Record<'stack' | 'app' | 'run' | 'releaseCommandOf', string>>) {
  const [stream, setStream] = useState<LogStream>();
  useEffect(() => {
    const opened = new LogStream(source, { tail: RELEASE_COMMAND_LINES_MAX });
    setStream(opened);
    return () => opened.stop();
  }, [source.run]);
  const rows = stream?.version.value ? stream.buffer.rows.slice(-RELEASE_COMMAND_LINES_MAX) : [];
  const problem = stream?.problem.value;
  const text = rows.flatMap((row) => ('entry' in row ? ('text' in row.entry ? row.entry.text : row.entry.detail) : []));
  // A failed first deploy removes the job. Its error then has the last output.
  if (problem?.code === 'not-found' && text.length === 0) return null;
  const title = newText('releaseCommandOf', { app: releaseCommandOf });
  return (
    <Panel title={title} isFlush>
      <LogText title={title} text={text.join('\n') || detailText(problem)} />
    </Panel>
  );
}
