import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { me } from '../../../store/permissions.ts';
import { useItem } from '../../../store/resource.ts';
import { homeText } from '../../../text/home-text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { lazy } from '../../../ui/lazy.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';

const AddHost = lazy(async () => (await import('../../foundation/hosts/add-host.tsx')).AddHost);

const KEY = 'shoal-checklist';
const isDismissed = signal(localStorage.getItem(KEY) !== null);

function dismiss(): void {
  localStorage.setItem(KEY, 'dismissed');
  isDismissed.value = true;
}

interface ChecklistProps {
  readonly hostCount: number;
}

/** Shows an admin the steps to production, until they are all done or dismissed in this browser. */
export const Checklist = (props: ChecklistProps) =>
  me.value?.role === 'admin' && !isDismissed.value ? <Steps {...props} /> : null;

function Steps({ hostCount }: ChecklistProps) {
  const { value: settings } = useItem('getSettings', { topics: ['hosts'] });
  const { value: channels } = useItem('listNotificationChannels', {});
  const { value: schedules } = useItem('listBackupSchedules', {});
  const isOffSite = schedules?.items.some(
    ({ isEnabled, places }) => isEnabled && places.some((place) => place !== 'mesh'),
  );
  const steps = [
    { id: 'domain', isDone: Boolean(settings?.ingress?.domain), href: '#/settings?tab=domains' },
    { id: 'host', isDone: hostCount > 1, href: undefined },
    { id: 'backups', isDone: isOffSite, href: '#/settings?tab=backups' },
    { id: 'alerts', isDone: Boolean(channels?.items.length), href: '#/settings?tab=notifications' },
  ] as const;
  const count = steps.filter(({ isDone }) => isDone).length;
  const isComplete = count === steps.length;
  // Remember completion, so that later visits do not load these settings.
  useEffect(() => {
    if (isComplete) dismiss();
  }, [isComplete]);
  if (isComplete || !settings || !channels || !schedules) return null;
  return (
    <Panel
      title={homeText('checklist')}
      isFlush
      actions={
        <>
          <span class="muted small">{homeText('progress', { count, total: steps.length })}</span>
          <button type="button" class="quiet" onClick={dismiss}>
            {homeText('dismiss')}
          </button>
        </>
      }
    >
      <ol class="checklist">
        {steps.map(({ id, isDone, href }) => (
          <li key={id} class={isDone ? 'is-done' : undefined}>
            {isDone ? (
              <span>{homeText(id)}</span>
            ) : href ? (
              <a href={href}>{homeText(id)}</a>
            ) : (
              <button type="button" class="link" onClick={() => openDialog(() => <AddHost />)}>
                {homeText(id)}
              </button>
            )}
            <p>{isDone ? <Status tone="ok">{homeText('done')}</Status> : homeText(`${id}Hint`)}</p>
          </li>
        ))}
      </ol>
    </Panel>
  );
}
