import { useState } from 'preact/hooks';
import { ALWAYS, shortDigestOf } from '../../../../protocol/data/update-window.ts';
import type { ImageUpdate, StackUpdates } from '../../../../protocol/schemas/data/update.ts';
import { MAIN } from '../../../../protocol/workloads/extra-containers.ts';
import { call } from '../../../api/client.ts';
import { formatElapsed } from '../../../format/time.ts';
import { linkTo } from '../../../store/link.ts';
import { useItem } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { updateText as text } from '../../../text/update-text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { Empty, Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table, TwoLines } from '../../../ui/table.tsx';
import { DialogButton } from '../../stacks/builds/dialog-button.tsx';
import { follow, timeOf } from '../backups/display.tsx';
import { UpdatesDialog } from './updates-dialog.tsx';

type Props = { readonly updates: StackUpdates };

/** An image becomes old enough without a notification. */
const POLL_MS = 60_000;

const tones = {
  unknown: 'idle',
  current: 'ok',
  pinned: 'idle',
  available: 'warn',
  waiting: 'idle',
  updating: 'busy',
  skipped: 'warn',
  held: 'warn',
} as const;

const nameOf = ({ app, container }: ImageUpdate): string => (container === MAIN ? app : `${app}/${container}`);
const canStart = ({ state }: ImageUpdate): boolean =>
  state === 'available' || state === 'waiting' || state === 'skipped';

/** Shows which images of a stack have a new digest, and how the stack follows them. */
export function UpdatesTab({ stack }: { readonly stack: string }) {
  const result = useItem('listUpdates', { query: { stack }, topics: ['apps', 'operations'], pollMs: POLL_MS });
  return (
    <ResourceView of={result}>
      {({ items: [updates] }) =>
        updates && (
          <>
            <Notices of={updates.notices} />
            <ImagesPanel updates={updates} />
            <SettingsPanel updates={updates} />
          </>
        )
      }
    </ResourceView>
  );
}

function ImagesPanel({ updates: { stack, images, operationId } }: Props) {
  const lookUp = () => call('startUpdate', { params: { stack }, body: { action: 'look-up' } });
  const actions = operationId ? (
    <a href={linkTo(['operations', operationId])}>{text('progress')}</a>
  ) : (
    <DialogButton permission="updates.start" label={text('lookUp')}>
      <ActionDialog title={stack} action={text('lookUp')} onSubmit={lookUp}>
        <p>{text('lookUpHint')}</p>
      </ActionDialog>
    </DialogButton>
  );
  return (
    <Panel title={text('title')} actions={images.length > 0 && actions} isFlush>
      {images.length === 0 ? (
        <Empty title={text('none')}>{text('purpose')}</Empty>
      ) : (
        <Table
          caption={text('title')}
          columns={columnsOf(stack, operationId === undefined)}
          items={images}
          keyOf={nameOf}
        />
      )}
    </Panel>
  );
}

const columnsOf = (stack: string, isIdle: boolean): readonly Column<ImageUpdate>[] => [
  { label: text('app'), cell: (image) => <a href={linkTo(['apps', stack, image.app])}>{nameOf(image)}</a> },
  {
    label: text('image'),
    cell: ({ image, digest }) => <TwoLines detail={shortDigestOf(digest)}>{image.replace(/@.*/, '')}</TwoLines>,
  },
  {
    label: text('newDigest'),
    cell: ({ newDigest, firstSeenAt = '' }) =>
      newDigest ? (
        <TwoLines detail={text('seen', { time: timeOf(firstSeenAt) })}>{shortDigestOf(newDigest)}</TwoLines>
      ) : (
        '–'
      ),
  },
  { label: text('automatic'), cell: ({ isFollowed }) => text(isFollowed ? 'on' : 'off') },
  {
    label: t('column.state'),
    cell: ({ state, why }) => (
      <div>
        <Status tone={tones[state]}>{text(`state.${state}`)}</Status>
        {why && (
          <p class="muted small wrap lines">
            <MessageText of={why} />
          </p>
        )}
      </div>
    ),
  },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (image) =>
      isIdle &&
      canStart(image) && (
        <DialogButton permission="updates.start" label={text(image.state === 'skipped' ? 'retry' : 'update')}>
          <StartDialog stack={stack} image={image} />
        </DialogButton>
      ),
  },
];

/** It names the digest that the user has seen, so that no later one is deployed in its place. */
function StartDialog({ stack, image }: { readonly stack: string; readonly image: ImageUpdate }) {
  const [isForced, setIsForced] = useState(false);
  const body = { action: isForced ? 'force' : 'update', digest: image.newDigest } as const;
  return (
    <ActionDialog
      title={image.image}
      action={text('update')}
      onSubmit={() => follow(call('startUpdate', { params: { stack }, body }))}
    >
      <p>{text('updateHint')}</p>
      <CheckField label={text('force')} isChecked={isForced} onCheck={setIsForced} />
    </ActionDialog>
  );
}

function SettingsPanel({ updates }: Props) {
  const { isEnabled, settings, checkedAt, nextUpdateAt } = updates;
  const { minAgeMs, window, timeZone, checks } = settings;
  const edit = (
    <DialogButton permission="updates.set" label={t('action.edit')}>
      <UpdatesDialog updates={updates} />
    </DialogButton>
  );
  return (
    <Panel title={text('automatic')} badge={<FeatureLabel of="updates" />} actions={edit}>
      <p class="muted">{text('purpose')}</p>
      <Facts
        facts={[
          [t('column.state'), text(isEnabled ? 'on' : 'off')],
          [text('minAge'), formatElapsed(minAgeMs)],
          [text('window'), window === ALWAYS ? text('always') : `${window} (${timeZone})`],
          [text('checks'), checks.map(({ app }) => app).join(', ') || '–'],
          [text('lastLookup'), checkedAt ? timeOf(checkedAt) : '–'],
          [text('next'), nextUpdateAt ? timeOf(nextUpdateAt) : '–'],
        ]}
      />
    </Panel>
  );
}
