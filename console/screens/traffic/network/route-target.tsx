import { useLayoutEffect, useRef } from 'preact/hooks';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { type AppName, useApps, useRoutes } from '../../../store/lists.ts';
import { useItem } from '../../../store/resource.ts';
import { domainText } from '../../../text/domain-text.ts';
import { fieldText } from '../../../text/field-text.ts';
import { routeText } from '../../../text/route-text.ts';
import { t } from '../../../text/text.ts';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import type { RouteDraft } from './route-draft.ts';
import type { Form } from './use-form.ts';

/** The ports that most often serve HTTP, for an app that listens on several. */
const USUAL_PORTS = [80, 8080, 3000, 8000];

const isServerOf = (app: App, stack: string | undefined): boolean =>
  app.stack === stack && app.mode !== 'job' && app.mode !== 'cron';

/** Returns the app of a stack that already has an HTTP route, or else its only app. */
export function useLikeliestApp(stack: string | undefined): AppName | undefined {
  const routed = useRoutes().value?.find(
    (route) => route.stack === stack && route.protocol === 'http' && !route.internal,
  );
  const [only, other] = useApps().value?.filter((app) => isServerOf(app, stack)) ?? [];
  const app = routed?.app ?? (other === undefined ? only?.name : undefined);
  return stack === undefined || app === undefined ? undefined : { stack, app };
}

interface AppFieldProps {
  /** Limits the choice to the apps of one stack. */
  readonly stack: string | undefined;
  readonly app: AppName | undefined;
  readonly onApp: (app?: AppName) => void;
}

/** Selects the app of a new route. */
export function AppField({ stack, app, onApp }: AppFieldProps) {
  const { value: apps = [] } = useApps();
  const offered = apps.filter((each) => stack === undefined || isServerOf(each, stack));
  const labelOf = (each: AppName) => (stack === undefined ? `${each.stack}/${each.app}` : each.app);
  const known = new Map(
    offered.map((each) => ({ stack: each.stack, app: each.name })).map((each) => [labelOf(each), each]),
  );
  return (
    <ChoiceField
      label={stack === undefined ? t('app.one') : fieldText('app')}
      value={app === undefined ? '' : labelOf(app)}
      choices={[
        { value: '', label: fieldText('select') },
        ...[...known.keys()].map((value) => ({ value, label: value })),
      ]}
      onChoice={(value) => onApp(known.get(value))}
    />
  );
}

/** The container port. It offers the ports on which the app listens, and has the likeliest until the user types another. */
export function PortField({
  form: { draft, bind, change },
  app,
}: {
  readonly form: Form<RouteDraft>;
  readonly app: AppName;
}) {
  const { ports = [], loopbackPorts = [] } = useItem('getListeningPorts', { params: app }).value ?? {};
  const open = ports.filter((port) => !loopbackPorts.includes(port));
  const detected = String(USUAL_PORTS.find((port) => open.includes(port)) ?? open[0] ?? '');
  const filled = useRef('');
  // A normal effect runs after the next paint, and would replace what the user has typed by then.
  useLayoutEffect(() => {
    if (draft.targetPort !== filled.current || detected === filled.current) return;
    filled.current = detected;
    change({ targetPort: detected });
  }, [detected]);
  const listens = open.length === 0 ? undefined : domainText('listens', { ports: open.slice(0, 8).join(', ') });
  return (
    <TextField
      label={routeText('targetPort')}
      hint={loopbackPorts.includes(Number(draft.targetPort)) ? domainText('loopback') : listens}
      suggestions={open.map(String)}
      {...bind('targetPort')}
    />
  );
}
