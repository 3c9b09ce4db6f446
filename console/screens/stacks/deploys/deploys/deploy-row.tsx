import { useState } from 'preact/hooks';
import type { Deploy } from '../../../../../protocol/schemas/stacks/deploy.ts';
import type { Stack } from '../../../../../protocol/schemas/stacks/stack.ts';
import type { FileChange } from '../../../../../protocol/schemas/stacks/stack-review.ts';
import { formatElapsed } from '../../../../format/time.ts';
import { linkTo } from '../../../../store/link.ts';
import { can } from '../../../../store/permissions.ts';
import { useOnce } from '../../../../store/resource.ts';
import { stackPageText as text } from '../../../../text/stack-page-text.ts';
import { detailText, t } from '../../../../text/text.ts';
import { Age } from '../../../../ui/age.tsx';
import { MessageText } from '../../../../ui/message-text.tsx';
import { Notices } from '../../../../ui/notices.tsx';
import { ResourceView } from '../../../../ui/resource-view.tsx';
import { Badge } from '../../../../ui/status.tsx';
import { LineDiff } from '../../../workloads/apps/version-files.tsx';
import { DialogButton } from '../../builds/dialog-button.tsx';
import { pushLink } from '../display.ts';
import { ChangesByApp } from '../field-changes.tsx';
import { CommitId, PushStatus } from '../git/push-status.tsx';
import { textOf } from '../source/file-content.ts';
import { RollbackDialog } from '../stack-dialogs.tsx';

interface Props {
  readonly stack: Stack;
  readonly deploy: Deploy;
  /** Only the latest deploy shows all lines of its problem. */
  readonly isLatest: boolean;
}

/** Shows what was deployed, by whom and with which result. It leads to the changes and the logs, and rolls back. */
export function DeployRow({ stack, deploy, isLatest }: Props) {
  const { name, status, deploys = [] } = stack;
  const { number, id, state, commit, subject, createdBy, createdAt, finishedAt, rollbackTo, undoneBy } = deploy;
  const [isOpen, setOpen] = useState(false);
  const isCurrent = number === stack.deploy?.number;
  const problem = detailText(deploy);
  const cause = text(`cause.${deploy.cause}`, { number: rollbackTo ?? 0 });
  const isTitled = subject && rollbackTo === undefined;
  const facts = [
    isTitled ? cause : subject,
    deploy.author,
    createdBy && text('by', { user: createdBy }),
    deploy.apps?.map((app) => (app.version === undefined ? `-${app.name}` : app.name)).join(', '),
    finishedAt && text('took', { time: formatElapsed(Date.parse(finishedAt) - Date.parse(createdAt)) }),
  ];
  // A failed deploy can leave changes or a failed job behind. Repeating the current deploy repairs that.
  const isRepair = status === 'failed' || stack.lastDeploy === 'failed' || stack.health !== 'healthy';
  const canRollBack = deploy.isRetained && state === 'succeeded' && !stack.preview && (!isCurrent || isRepair);
  const canCompare =
    deploy.previous === undefined || deploys.some((each) => each.number === deploy.previous && each.isRetained);
  return (
    <li class="deploy-row">
      <div class="deploy-head">
        <div class="deploy-state">
          <PushStatus push={deploy} />
        </div>
        <div class="deploy-title">
          <strong>{isTitled ? subject : cause}</strong> {isCurrent && <Badge tone="ok">{text('current')}</Badge>}
          {undoneBy !== undefined && <Badge tone="idle">{text('undoneBy', { number: undoneBy })}</Badge>}
          <p class="muted small">
            {`#${number} · `}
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
          {canRollBack && (
            <DialogButton permission="stack.deploy" label={t('kind.rollback')}>
              <RollbackDialog name={name} number={number} />
            </DialogButton>
          )}
          {deploy.isRetained && can('config.read') && (
            <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
              {text('changes')}
            </button>
          )}
          <a class="button" href={deploy.trigger && stack.git ? pushLink(name, id) : linkTo(['operations', id])}>
            {text('deployLogs')}
          </a>
        </div>
      </div>
      {problem && isLatest && (
        <div class={state === 'failed' ? 'problem' : 'note'}>
          <p class="lines wrap">
            <MessageText of={deploy} />
          </p>
        </div>
      )}
      {problem && !isLatest && (
        <p class="muted small wrap">
          <MessageText of={{ detail: problem.replace(/\n.*/s, '') }} />
        </p>
      )}
      {rollbackTo !== undefined && <Notices of={deploy.notices} />}
      {isOpen && (
        <div class="deploy-changes column-tight">
          {canCompare ? <Changes stack={name} deploy={number} /> : <p>{text('oldestDeploy')}</p>}
        </div>
      )}
    </li>
  );
}

const Changes = ({ stack, deploy }: { readonly stack: string; readonly deploy: number }) => (
  <ResourceView of={useOnce('diffStacks', { params: { stack }, query: { deploy: String(deploy) } })}>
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
