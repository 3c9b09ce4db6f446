import type { ComponentChildren } from 'preact';
import { useReducer } from 'preact/hooks';
import { linkTo } from '../../../store/link.ts';
import { useOperation } from '../../../store/lists.ts';
import { type PendingChanges, pendingCounts } from '../../../store/pending-changes.ts';
import { route } from '../../../store/router.ts';
import { editText } from '../../../text/edit-text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { Status } from '../../../ui/status.tsx';
import '../../../style/changes.css';

interface ChangesBarProps<T> {
  readonly store: PendingChanges<T>;
  readonly page: string;
  /** Why the changes cannot be deployed yet. */
  readonly error?: ComponentChildren;
  /** The buttons that apply the changes. */
  readonly children?: ComponentChildren;
}

const countText = (count: number): string => editText(count === 1 ? 'oneChange' : 'changes', { count });

/** Counts a page's pending changes. After their deploy has failed, it offers to restore them. */
export function ChangesBar<T>({ store, page, error, children }: ChangesBarProps<T>) {
  const [, render] = useReducer<number, void>((before) => before + 1, 0);
  const count = store.find(page)?.count ?? 0;
  const submitted = store.submitted.find(page);
  if (submitted !== undefined) {
    const forget = (): void => {
      store.submitted.discard(page);
      render();
    };
    return <FailedDeploy id={submitted.operationId} onRestore={() => store.set(page, submitted)} onForget={forget} />;
  }
  if (count === 0) return null;
  return (
    <section class="changes-bar" aria-label={editText('pending')}>
      <div class="grow" aria-live="polite">
        <strong>{countText(count)}</strong>
        {error ? <p class="tone-bad small wrap">{error}</p> : <p class="muted small">{editText('notDeployed')}</p>}
      </div>
      <DiscardButton page={page} count={count} onDiscard={() => store.set(page, undefined)} />
      {children}
    </section>
  );
}

function DiscardButton({
  page,
  count,
  onDiscard,
}: {
  readonly page: string;
  readonly count: number;
  readonly onDiscard: () => void;
}) {
  const dialog = () => (
    <ActionDialog
      title={editText('discardTitle', { name: nameOf(page) })}
      action={editText('discard')}
      isDanger
      onSubmit={async () => onDiscard()}
    >
      <p>{countText(count)}</p>
    </ActionDialog>
  );
  return (
    <button type="button" class="quiet" onClick={() => openDialog(dialog)}>
      {editText('discard')}
    </button>
  );
}

function FailedDeploy({
  id,
  onRestore,
  onForget,
}: {
  readonly id: string;
  readonly onRestore: () => void;
  readonly onForget: () => void;
}) {
  const state = useOperation(id).value?.state;
  if (state === undefined || state === 'running' || state === 'succeeded') return null;
  return (
    <section class="changes-bar" aria-label={editText('pending')}>
      <a class="grow wrap" href={linkTo(['operations', id])}>
        <Status tone="bad">{editText('deployFailed')}</Status>
      </a>
      <button type="button" class="quiet" onClick={onForget}>
        {editText('discard')}
      </button>
      <button type="button" onClick={onRestore}>
        {editText('restore')}
      </button>
    </section>
  );
}

const nameOf = (page: string): string => page.slice(page.indexOf('/') + 1);

/** Reminds the user of the changes on other pages. They can be discarded here, because their app or stack may be gone. */
export function OtherChanges() {
  const here = `${route.value.parts.join('/')}/`;
  return (
    <>
      {[...pendingCounts.value].map(
        ([page, { count, discard }]) =>
          !here.startsWith(`${page}/`) && (
            <div key={page} class="note row other-changes">
              <span class="grow wrap">
                <a href={linkTo(page.split('/'))}>{nameOf(page)}</a> · {countText(count)} · {editText('notDeployed')}
              </span>
              <DiscardButton page={page} count={count} onDiscard={discard} />
            </div>
          ),
      )}
    </>
  );
}
