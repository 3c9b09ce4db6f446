import { useState } from 'preact/hooks';
import type { Stack } from '../../../../../protocol/schemas/stacks/stack.ts';
import type { FileChange } from '../../../../../protocol/schemas/stacks/stack-review.ts';
import { operationState } from '../../../../format/state.ts';
import { formatElapsed } from '../../../../format/time.ts';
import { linkTo } from '../../../../store/link.ts';
import { can } from '../../../../store/permissions.ts';
import { useOnce } from '../../../../store/resource.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { stackPageText as text } from '../../../../text/stack-page-text.ts';
import { detailText, t } from '../../../../text/text.ts';
import { Age } from '../../../../ui/age.tsx';
import { ResourceView } from '../../../../ui/resource-view.tsx';
import { Badge, Status } from '../../../../ui/status.tsx';
import { LineDiff } from '../../../workloads/apps/version-files.tsx';
import { DialogButton } from '../../builds/dialog-button.tsx';
import { pushLink } from '../display.ts';
import { ChangesByApp } from '../field-changes.tsx';
import { CommitId, PushStatus } from '../git/push-status.tsx';
import { textOf } from '../source/file-content.ts';
import { RollbackDialog } from '../stack-dialogs.tsx';
import type { Deploy } from './history-of.ts';

interface Props {
  readonly stack: Stack;
  readonly deploy: Deploy;
  /** Only the latest deploy shows all lines of its problem. */
  readonly isLatest: boolean;
}

/** Shows what was deployed, by whom and with which result. It leads to the changes and the logs, and rolls back. */
export function DeployRow({ stack, deploy, isLatest }: Props) {
  const { name, status } = stack;
  const { push, operation, revision, origin, createdAt, durationMs, isCurrent } = deploy;
  const [isOpen, setOpen] = useState(false);
  const commit = push?.commit ?? revision?.commit;
  const user = push ? push.createdBy : (operation?.actor ?? revision?.createdBy);
  const problem = detailText(push ?? operation?.problem);
  const logs = push ? pushLink(name, push.id) : operation && linkTo(['operations', operation.id]);
  const isRollback = operation?.kind === 'stack-rollback';
  const kind = t(isRollback ? 'kind.stack-rollback' : 'kind.stack-deploy');
  const facts = [
    origin?.author,
    push && sourceText(`trigger.${push.trigger}`),
    user && text('by', { user }),
    durationMs !== undefined && text('took', { time: formatElapsed(durationMs) }),
  ];
  // A failed deploy can leave changes or a failed job behind. Deploying the latest revision again repairs that.
  const canRollBack = !stack.preview && (!isCurrent || status === 'failed' || status === 'degraded');
  return (
    <li class="deploy-row">
      <div class="deploy-head">
        <div class="deploy-state">
          <Result deploy={deploy} />
        </div>
        <div class="deploy-title">
          <strong>{origin?.subject ? `${isRollback ? `${kind}: ` : ''}${origin.subject}` : kind}</strong>{' '}
          {isCurrent && <Badge tone="ok">{text('current')}</Badge>}
          <p class="muted small">
            {revision && `#${revision.number} · `}
            {commit && (
              <>
                <CommitId commit={commit} /> ·{' '}
              </>
            )}
            {facts.map((fact) => fact && `${fact} · `)}
            <Age at={createdAt} />
          </p>
        </div>
        <div class="row">
          {revision && canRollBack && (
            <DialogButton permission="stack.deploy" label={t('kind.rollback')}>
              <RollbackDialog name={name} number={revision.number} />
            </DialogButton>
          )}
          {revision && can('config.read') && (
            <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
              {text('changes')}
            </button>
          )}
          {logs && (
            <a class="button" href={logs}>
              {text('deployLogs')}
            </a>
          )}
        </div>
      </div>
      {problem && isLatest && (
        <div class={(push ?? operation)?.state === 'failed' ? 'problem' : 'note'}>
          <p class="lines wrap">{problem}</p>
        </div>
      )}
      {problem && !isLatest && <p class="muted small wrap">{problem.split('\n')[0]}</p>}
      {isOpen && revision && (
        <div class="deploy-changes column-tight">
          {revision.number > 1 && revision.number === stack.revisions[0]?.number ? (
            <p>{text('oldestRevision')}</p>
          ) : (
            <Changes stack={name} revision={revision.number} />
          )}
        </div>
      )}
    </li>
  );
}

function Result({ deploy: { push, operation } }: Pick<Props, 'deploy'>) {
  if (push) return <PushStatus push={push} />;
  if (operation === undefined || operation.state === 'succeeded')
    return <Status tone="ok">{sourceText('push.succeeded')}</Status>;
  const { tone, label } = operationState(operation);
  return <Status tone={tone}>{operation.state === 'running' ? sourceText('push.deploying') : t(label)}</Status>;
}

const Changes = ({ stack, revision }: { readonly stack: string; readonly revision: number }) => (
  <ResourceView of={useOnce('diffStacks', { params: { stack }, query: { revision: String(revision) } })}>
    {({ changes, files }) => (
      <>
        {changes.length + files.length === 0 && <p>{text('noChanges')}</p>}
        <ChangesByApp changes={changes} />
        {files.map((file) => (
          <FileDiff key={file.path} file={file} />
        ))}
      </>
    )}
  </ResourceView>
);

function FileDiff({ file: { path, change, fromBase64, toBase64 } }: { readonly file: FileChange }) {
  const [before, after] = [fromBase64, toBase64].map((contentBase64) =>
    contentBase64 === undefined ? undefined : textOf({ contentBase64 }),
  );
  return (
    <div>
      <strong class="wrap">{path}</strong> <span class="muted small">{text(`file.${change}`)}</span>
      {change === 'changed' && before !== undefined && after !== undefined && (
        <div class="diff">
          <LineDiff before={before} after={after} />
        </div>
      )}
    </div>
  );
}
