import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { linkTo } from '../../store/link.ts';
import { me } from '../../store/permissions.ts';
import { useItem } from '../../store/resource.ts';
import { checklistText } from '../../text/checklist-text.ts';
import { t } from '../../text/text.ts';
import { openDialog } from '../../ui/dialog.tsx';
import { lazy } from '../../ui/lazy.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Status } from '../../ui/status.tsx';

const AddHost = lazy(async () => (await import('../hosts/add-host.tsx')).AddHost);

const KEY = 'shoal-checklist';
const isDismissed = signal(localStorage.getItem(KEY) !== null);

function dismiss(): void {
  localStorage.setItem(KEY, 'dismissed');
  isDismissed.value = true;
}

interface ChecklistProps {
  readonly hostCount: number;
  readonly appCount: number;
}

/** Shows an admin the first steps on a new mesh, until they are all done or dismissed in this browser. */
export const Checklist = (props: ChecklistProps) =>
  me.value?.role === 'admin' && !isDismissed.value ? <Steps {...props} /> : null;

function Steps({ hostCount, appCount }: ChecklistProps) {
  const { value: ingress } = useItem('getIngress', { topics: ['members'] });
  const { value: users } = useItem('listUsers', { topics: ['members'] });
  const { value: invitations } = useItem('listInvitations', { topics: ['members'] });
  const link = (text: Parameters<typeof checklistText>[0], href: string) => (
    <a key={text} class="button" href={href}>
      {checklistText(text)}
    </a>
  );
  const steps = [
    {
      id: 'host',
      isDone: hostCount > 1,
      actions: (
        <button type="button" onClick={() => openDialog(() => <AddHost />)}>
          {t('host.add')}
        </button>
      ),
    },
    {
      id: 'app',
      isDone: appCount > 0,
      actions: [
        link('example', linkTo(['deploy', 'example'])),
        link('compose', linkTo(['deploy-stack'])),
        link('git', linkTo(['builds', 'new'])),
      ],
    },
    {
      id: 'domain',
      isDone: Boolean(ingress?.domain),
      actions: link('domainAction', linkTo(['settings'], { tab: 'domains' })),
    },
    {
      id: 'invite',
      // The first account, or the invitation that creates it, is the admin's own.
      isDone: (users?.items.length ?? 0) + (invitations?.items.length ?? 0) > 1,
      actions: link('inviteAction', linkTo(['users'])),
    },
  ] as const;
  const isComplete = steps.every(({ isDone }) => isDone);
  // Remember completion, because reading the ingress sends a request to every host.
  useEffect(() => {
    if (isComplete) dismiss();
  }, [isComplete]);
  if (isComplete || ingress === undefined || users === undefined || invitations === undefined) return null;
  return (
    <Panel
      title={checklistText('title')}
      isFlush
      actions={
        <button type="button" class="quiet" onClick={dismiss}>
          {checklistText('dismiss')}
        </button>
      }
    >
      <ol class="checklist">
        {steps.map(({ id, isDone, actions }, index) => (
          <li key={id}>
            <div>
              <strong>
                {index + 1}. {checklistText(id)}
              </strong>
              {!isDone && <p class="muted">{checklistText(`${id}Hint`)}</p>}
            </div>
            {isDone ? <Status tone="ok">{checklistText('done')}</Status> : <div class="row">{actions}</div>}
          </li>
        ))}
      </ol>
    </Panel>
  );
}
