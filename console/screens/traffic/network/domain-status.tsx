import { isUnderLocalhost } from '../../../../protocol/foundation/localhost.ts';
import type { CertificateWarning } from '../../../../protocol/schemas/traffic/certificate.ts';
import type { DomainCheck } from '../../../../protocol/schemas/traffic/domain-check.ts';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { routeNameOf } from '../../../../protocol/traffic/route-name.ts';
import type { Tone } from '../../../format/tone.ts';
import { can } from '../../../store/permissions.ts';
import { useItem, useList } from '../../../store/resource.ts';
import { domainText } from '../../../text/domain-text.ts';
import { t } from '../../../text/text.ts';
import { Copyable } from '../../../ui/copy-button.tsx';
import { closeDialog, openDialog } from '../../../ui/dialog.tsx';
import { lazy } from '../../../ui/lazy.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Status } from '../../../ui/status.tsx';
import { Table } from '../../../ui/table.tsx';
import { PublicPortWarning } from './route-marks.tsx';
import { TemplateUrlNote } from './template-url-note.tsx';
import '../../../style/domains.css';

/** DNS and certificate orders have no change notifications. */
const POLL_MS = 5_000;

const dnsTones: Readonly<Record<DomainCheck['state'], Tone>> = {
  ready: 'ok',
  proxied: 'idle',
  missing: 'warn',
  wrong: 'bad',
  unknown: 'idle',
};
const certificateTones = {
  issued: 'ok',
  own: 'idle',
  pending: 'busy',
  'not-ordered': 'warn',
  'order-failed': 'bad',
  'renewal-failed': 'bad',
} as const;

/** Loads the routes of a stack or an app, with the state of their certificates. */
export const useDomains = (query: { readonly stack: string; readonly app?: string | undefined }) =>
  useList('listRoutes', { query, topics: ['apps', 'members'], pollMs: POLL_MS, keyOf: ({ id }) => id });

/** Checks whether a route is served under a DNS name. */
export const hasDomain = (route: Route): boolean => route.state === 'active' && routeNameOf(route) !== undefined;

interface DomainStatusProps {
  readonly route: Route;
  /** Also explains the states that need no action. */
  readonly isDetailed?: boolean;
}

/** Shows whether a route's name and certificate are ready, and what to do if they are not. */
export function DomainStatus({ route, isDetailed = false }: DomainStatusProps) {
  const { stack, app, id, certificateWarning: warning, urls } = route;
  const params = { stack, app, route: id };
  const { value: check, problem } = useItem('checkRouteDns', { params, pollMs: POLL_MS });
  const isOwn = route.protocol === 'tls';
  const hasHttps = urls.some((url) => url.startsWith('https:')) && !isUnderLocalhost(routeNameOf(route) ?? '');
  const certificate = warning?.kind ?? (isOwn ? 'own' : 'issued');
  const state = check?.state ?? (problem && 'unknown');
  const needsDns = state !== undefined && state !== 'ready' && (state !== 'proxied' || warning !== undefined);
  return (
    <div class="domain-status">
      <div class="step">
        <div role="status">
          <Status tone={state ? dnsTones[state] : 'busy'}>{domainText(`dns.${state ?? 'checking'}`)}</Status>
          {(needsDns || isDetailed) && (
            <p>
              <MessageText of={check ?? problem} />
            </p>
          )}
        </div>
        {needsDns && check !== undefined && check.records.length > 0 && <Records records={check.records} />}
      </div>
      {(hasHttps || warning !== undefined) && (
        <div class="step" role="status">
          <Status tone={certificateTones[certificate]}>{domainText(`certificate.${certificate}`)}</Status>
          {warning !== undefined && <CertificateNote warning={warning} />}
        </div>
      )}
    </div>
  );
}

const LazyAcmeDialog = lazy(async () => (await import('./acme-panel.tsx')).EnableAcmeDialog);

/** Says why a certificate is not trusted. Where the API's text names a command, the console has a button or its own text. */
function CertificateNote({ warning }: { readonly warning: CertificateWarning }) {
  const reason = warning.codedDetail?.params.reason;
  const needsAcme = typeof reason === 'object' && 'code' in reason && reason.code === 'certificates.acme-needed';
  if (warning.kind === 'pending') return <p>{domainText('ordering')}</p>;
  if (!needsAcme || !can('acme.put'))
    return (
      <p>
        <MessageText of={warning} />
      </p>
    );
  return (
    <p>
      {domainText('needsAcme')}{' '}
      <button type="button" class="link" onClick={() => openDialog(() => <LazyAcmeDialog />)}>
        {domainText('enableAcme')}
      </button>
    </p>
  );
}

const Records = ({ records }: Pick<DomainCheck, 'records'>) => (
  <div class="records">
    <strong>{domainText('create')}</strong>
    <Table
      caption={domainText('create')}
      items={records}
      keyOf={({ value }) => value}
      columns={[
        { label: domainText('type'), cell: ({ type }) => <code>{type}</code> },
        { label: domainText('name'), cell: ({ name }) => <Copyable value={name} name={name} /> },
        { label: domainText('value'), cell: ({ value }) => <Copyable value={value} name={value} /> },
      ]}
    />
  </div>
);

/** Follows a route until its name and certificate are ready. */
export function DomainDialog({ route: initial }: { readonly route: Route }) {
  const route =
    useDomains({ stack: initial.stack, app: initial.app }).value?.find(({ id }) => id === initial.id) ?? initial;
  return (
    <form method="dialog">
      <h2 id="dialog-title" class="wrap">
        {routeNameOf(route)}
      </h2>
      <TemplateUrlNote route={route} />
      <PublicPortWarning route={route} />
      <DomainStatus route={route} isDetailed />
      <footer>
        <span class="grow muted small">{domainText('live')}</span>
        <button type="button" class="primary" onClick={closeDialog}>
          {t('action.close')}
        </button>
      </footer>
    </form>
  );
}
