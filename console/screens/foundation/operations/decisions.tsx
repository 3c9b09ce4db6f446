import type { AppOperation, Decision, OfferView, Refusal } from '../../../../protocol/schemas/foundation/operation.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { linkTo } from '../../../store/link.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { Badge, Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { useVersionName } from '../../workloads/apps/use-app-data.ts';

/** Shows each host's bid or refusal in an operation's auctions. Only the latest auction is expanded. */
export function Decisions({ operation }: { readonly operation: Pick<AppOperation, 'stack' | 'app' | 'decisions'> }) {
  const nameOfVersion = useVersionName({ stack: operation.stack, name: operation.app });
  const [last, ...earlier] = operation.decisions.toReversed();
  return (
    <>
      {last !== undefined && <DecisionPanel decision={last} nameOfVersion={nameOfVersion} />}
      {earlier.length > 0 && (
        <Collapsible title={t('decision.earlier')} summary={String(earlier.length)}>
          <div class="column">
            {earlier.map((decision) => (
              <DecisionPanel key={decision.at} decision={decision} nameOfVersion={nameOfVersion} />
            ))}
          </div>
        </Collapsible>
      )}
    </>
  );
}

interface PanelProps {
  readonly decision: Decision;
  readonly nameOfVersion: (version: number) => string;
}

function DecisionPanel({ decision, nameOfVersion }: PanelProps) {
  const { at, version, wanted, offers, refusals, placed, notes = [] } = decision;
  const isFull = placed.length >= wanted;
  return (
    <Panel
      title={t('decision.title')}
      isFlush
      actions={
        <>
          <span class="muted small">
            {version !== undefined && `${nameOfVersion(version)} `}
            {placed.map(({ replica }) => `#${replica}`).join(' ')}
          </span>
          <Badge tone={isFull ? 'ok' : 'bad'}>{t('decision.placed', { placed: placed.length, wanted })}</Badge>
          <span class="muted small">
            <Age at={at} />
          </span>
        </>
      }
    >
      {notes.map((note) => (
        <p key={note.detail} class="note wrap">
          <MessageText of={note} />
        </p>
      ))}
      {offers.length > 0 && (
        <Table
          caption={t('decision.offers')}
          columns={offerColumns(offers)}
          items={sortedOffers(offers)}
          keyOf={({ hostId }) => hostId}
        />
      )}
      {refusals.length > 0 && (
        <Table
          caption={t('decision.refusals')}
          columns={refusalColumns(isFull)}
          items={refusals}
          keyOf={({ hostId, rule }) => `${hostId} ${rule}`}
        />
      )}
    </Panel>
  );
}

const sortedOffers = (offers: readonly OfferView[]): readonly OfferView[] =>
  offers.toSorted((a, b) => b.awarded - a.awarded);

const offerColumns = (offers: readonly OfferView[]): readonly Column<OfferView>[] => [
  { label: t('decision.offers'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> },
  {
    label: t('decision.awarded'),
    cell: ({ awarded }) =>
      awarded > 0 ? (
        <Status tone="ok">{t('decision.got', { awarded })}</Status>
      ) : (
        <Status tone="idle">{t('decision.gotNone')}</Status>
      ),
  },
  { label: t('column.zone'), isOptional: true, cell: ({ zone }) => zone },
  { label: t('decision.slots'), isNumber: true, cell: ({ slots }) => slots },
  { label: t('decision.siblings'), isNumber: true, cell: ({ appReplicas }) => appReplicas },
  ...(['companions', 'rivals'] as const)
    .filter((field) => offers.some((offer) => offer[field]))
    .map((field) => ({
      label: t(`decision.${field}`),
      isNumber: true,
      cell: (offer: OfferView) => offer[field],
    })),
  {
    label: t('decision.memoryFree'),
    isNumber: true,
    cell: ({ memoryFreeBytes, memoryAllocatableBytes }) =>
      `${formatBytes(memoryFreeBytes)} / ${formatBytes(memoryAllocatableBytes)}`,
  },
  {
    label: t('decision.image'),
    cell: ({ imagePresent }) => t(imagePresent ? 'decision.imageThere' : 'decision.imageAway'),
  },
  { label: t('container.many'), isNumber: true, cell: ({ containers }) => containers },
  { label: t('decision.failures'), isNumber: true, cell: ({ recentFailures }) => recentFailures },
];

/** A refusal is a warning only if it left a replica without a host. */
const refusalColumns = (isFull: boolean): readonly Column<Refusal>[] => [
  { label: t('decision.refusals'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> },
  { label: t('decision.rule'), cell: ({ rule }) => <Status tone={isFull ? 'idle' : 'warn'}>{rule}</Status> },
  {
    label: t('column.detail'),
    cell: (row) => (
      <span class="wrap">
        <MessageText of={row} />
      </span>
    ),
  },
];
