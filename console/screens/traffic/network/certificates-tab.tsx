import { useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { Certificate } from '../../../../protocol/schemas/traffic/certificate.ts';
import { call } from '../../../api/client.ts';
import { saveFile } from '../../../api/files.ts';
import { problemOf } from '../../../api/problem.ts';
import { formatDateTime, formatElapsed } from '../../../format/time.ts';
import { nowMs } from '../../../store/clock.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { language, t } from '../../../text/text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { DeleteButton } from '../../../ui/edit-and-delete.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Labels } from '../../../ui/labels.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { AcmePanel } from './acme-panel.tsx';
import { expiryTone } from './display.ts';
import { UploadDialog } from './upload-dialog.tsx';

const tones = { active: 'ok', standby: 'idle', unused: 'idle', expired: 'bad' } as const;

/** An upload may have the same name as an automatic certificate. */
const keyOf = ({ source, name }: Certificate): string => `${source} ${name}`;

/** Lists the certificates, and shows their two issuers: ACME and the mesh's CA. */
export function CertificatesTab() {
  const result = useList('listCertificates', { topics: ['apps'], keyOf });
  return (
    <ResourceView of={result}>
      {(certificates) => (
        <div class="column">
          <Panel
            title={t('network.tab.certificates')}
            isFlush
            actions={
              <IfAllowed permission="certificate.put">
                <button type="button" onClick={() => openDialog(() => <UploadDialog />)}>
                  {t('certificate.upload')}
                </button>
              </IfAllowed>
            }
          >
            {certificates.length === 0 ? (
              <Empty title={t('certificate.none')}>{t('certificate.noneDescription')}</Empty>
            ) : (
              <Table caption={t('network.tab.certificates')} columns={columns()} items={certificates} keyOf={keyOf} />
            )}
          </Panel>
          <div class="grid">
            <AcmePanel />
            <AuthorityPanel />
          </div>
        </div>
      )}
    </ResourceView>
  );
}

function Expiry({ certificate }: { readonly certificate: Certificate }) {
  const { notAfter } = certificate;
  const leftMs = Date.parse(notAfter) - nowMs.value;
  const tone = expiryTone(certificate, nowMs.value);
  const time = formatElapsed(Math.abs(leftMs));
  const text = t(leftMs < 0 ? 'certificate.ago' : tone === 'ok' ? 'certificate.in' : 'certificate.soon', { time });
  return (
    <time class="nowrap" dateTime={notAfter} title={formatDateTime(notAfter, language.value)}>
      {tone === 'ok' ? text : <Status tone={tone}>{text}</Status>}
    </time>
  );
}

function Renewal({ certificate: { order, renewAt } }: { readonly certificate: Certificate }) {
  if (order === undefined) return t(renewAt === undefined ? 'certificate.notRenewed' : 'certificate.automatic');
  if (order.detail === '') return <Status tone="busy">{t('certificate.ordering')}</Status>;
  const { attempts, nextAttemptAt } = order;
  return (
    <div>
      <Status tone="bad">{t('certificate.orderFailed', { attempts })}</Status>
      <p class="small wrap">
        <MessageText of={order} />
      </p>
      {nextAttemptAt !== undefined && (
        <p class="muted small">{t('certificate.retry', { time: formatDateTime(nextAttemptAt, language.value) })}</p>
      )}
    </div>
  );
}

const columns = (): readonly Column<Certificate>[] => [
  { label: t('form.name'), cell: ({ name }) => <strong>{name}</strong> },
  { label: t('certificate.names'), cell: ({ names }) => <Labels labels={names} /> },
  {
    label: t('certificate.source'),
    cell: ({ source, issuer, challenge }) => (
      <span class="nowrap" title={issuer}>
        {t(`certificate.source.${source}`)}
        {challenge && <span class="muted"> ({challenge.toUpperCase()})</span>}
      </span>
    ),
  },
  {
    label: t('column.state'),
    cell: ({ state, problem }) => (
      <>
        <Status tone={tones[state]}>{t(`certificate.state.${state}`)}</Status>
        {problem && (
          <p class="small wrap">
            <MessageText of={problem} />
          </p>
        )}
      </>
    ),
  },
  { label: t('certificate.expires'), cell: (certificate) => <Expiry certificate={certificate} /> },
  { label: t('certificate.renewal'), cell: (certificate) => <Renewal certificate={certificate} /> },
  {
    label: t('column.actions'),
    isActions: true,
    cell: ({ name, source, renewAt }) =>
      (source === 'uploaded' || (source === 'acme' && renewAt === undefined)) && (
        <DeleteButton
          deletes="certificate.delete"
          title={t('certificate.deleteTitle', { name })}
          description={t('certificate.deleteDescription')}
          onDelete={async () => {
            await call('deleteCertificate', { params: { certificate: name } });
            refresh('listCertificates');
          }}
        />
      ),
  },
];

/** Requests the CA only on download, because the first request creates it. */
function AuthorityPanel() {
  const [problem, setProblem] = useState<Problem>();
  const download = (): void => {
    setProblem(undefined);
    call('getCa')
      .then(({ certPem }) => saveFile(new Blob([certPem], { type: 'application/x-pem-file' }), 'shoal-ca.crt'))
      .catch((error: unknown) => setProblem(problemOf(error)));
  };
  return (
    <Panel
      title={t('certificate.source.mesh-ca')}
      actions={
        <button type="button" onClick={download}>
          {t('certificate.downloadCa')}
        </button>
      }
    >
      <div class="column">
        <p class="muted">{t('certificate.caDescription')}</p>
        {problem !== undefined && <ProblemBox problem={problem} />}
      </div>
    </Panel>
  );
}
