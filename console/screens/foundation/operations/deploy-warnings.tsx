import type { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { useList } from '../../../store/resource.ts';
import { MessageText } from '../../../ui/message-text.tsx';
import { Notices } from '../../../ui/notices.tsx';

const DEPLOYS: readonly Operation['kind'][] = ['deploy', 'upgrade', 'stack-deploy'];
const POLL_MS = 5_000;
/** The ports of today say nothing about an older deploy. */
const RECENT_MS = 10 * 60_000;

/** Shows why users may see errors although a deploy has succeeded: proxies that are out of date, closed ports and failed certificate orders. */
export function DeployWarnings({ operation }: { readonly operation: Operation }) {
  const { state, kind, finishedAt = '', warnings = [] } = operation;
  const isRecent = state === 'succeeded' && DEPLOYS.includes(kind) && Date.now() - Date.parse(finishedAt) < RECENT_MS;
  return (
    <>
      <Notices of={warnings} />
      {isRecent && 'stack' in operation && operation.stack && (
        <ClosedPorts stack={operation.stack} app={'app' in operation ? operation.app : undefined} />
      )}
    </>
  );
}

function ClosedPorts(query: { readonly stack: string; readonly app: string | undefined }) {
  const { value: routes = [] } = useList('listRoutes', {
    query: { ...query, ports: true },
    pollMs: POLL_MS,
    keyOf: ({ id }) => id,
  });
  return (
    <>
      <Notices of={routes.flatMap(({ portWarning }) => portWarning ?? [])} />
      <Notices of={routes.flatMap(({ publicPortWarning }) => publicPortWarning ?? [])} />
      <CertificateNotes routes={routes} />
    </>
  );
}

/** Says why the names of routes have no trusted certificate. Only a failure is highlighted. */
function CertificateNotes({ routes }: { readonly routes: readonly Route[] }) {
  const warnings = new Map(
    routes.flatMap(({ certificateWarning: each }) => (each ? [[each.name, each] as const] : [])),
  );
  return (
    <>
      {[...warnings.values()].map((warning) => (
        <p key={warning.name} class={warning.kind.endsWith('failed') ? 'problem wrap' : 'muted wrap'}>
          {warning.name}: <MessageText of={warning} />
        </p>
      ))}
    </>
  );
}
