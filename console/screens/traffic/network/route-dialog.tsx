import { useState } from 'preact/hooks';
import type { Route, RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { type AppName, useApps } from '../../../store/lists.ts';
import { useItem } from '../../../store/resource.ts';
import { fieldText } from '../../../text/field-text.ts';
import { routeText } from '../../../text/route-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';
import { ListField } from '../../workloads/fields/rows.tsx';
import { DomainDialog, hasDomain } from './domain-status.tsx';
import {
  accessLogModes,
  changeOf,
  controlOf,
  draftOf,
  fallbackKinds,
  hasPort,
  isHttp,
  type RouteDraft,
  redirectModes,
  routeKinds,
} from './route-draft.ts';
import { AppField, PortField, useLikeliestApp } from './route-target.tsx';
import { currentRoute, putRoute } from './save-route.ts';
import { type Form, useForm } from './use-form.ts';

interface RouteDialogProps {
  /** The user selects the part of the app's name that is not given. */
  readonly stack?: string;
  readonly app?: string | undefined;
  /** The route to edit. Its address cannot change. */
  readonly route?: Route;
}

type FieldsProps = { readonly form: Form<RouteDraft> };

/** Adds a route, or edits the options of one. */
export function RouteDialog({ stack, app: name, route }: RouteDialogProps) {
  const [initial] = useState(() => draftOf(route));
  const form = useForm<RouteDraft>(initial);
  const [chosen, setApp] = useState<AppName>();
  const likeliest = useLikeliestApp(stack);
  const app = stack !== undefined && name !== undefined ? { stack, app: name } : (chosen ?? likeliest);
  const { draft, errors } = form;
  const isNew = route === undefined;
  const send = async (request: RouteRequest): Promise<void> => {
    if (app === undefined) return;
    const saved = await putRoute(
      app,
      isNew ? request : { ...request, targetPort: (await currentRoute(route)).targetPort },
    );
    if (isNew && hasDomain(saved)) openDialog(() => <DomainDialog route={saved} />);
  };
  const options = (
    <>
      {app !== undefined && <RoleField form={form} app={app} />}
      {draft.kind === 'tls' && check(form, 'proxyProtocol', routeText('proxyProtocolHint'))}
      {isHttp(draft) && (
        <>
          <HttpFields form={form} />
          <LimitFields form={form} />
          <BreakerFields form={form} app={app} />
        </>
      )}
    </>
  );
  const title = t('route.add');
  return (
    <ActionDialog
      title={isNew ? title : routeText('edit')}
      action={isNew ? title : t('action.save')}
      canSubmit={app !== undefined}
      onSubmit={() => form.submit(changeOf(draft, initial), send, ({ pointer }) => controlOf(pointer, draft, isNew))}
    >
      {isNew ? (
        <>
          <AddressField form={form} />
          <div class="form-grid">
            {name === undefined && <AppField stack={stack} app={app} onApp={setApp} />}
            {app !== undefined && <PortField form={form} app={app} />}
          </div>
          <Collapsible
            title={fieldText('moreOptions')}
            summary={routeText(`kind.${draft.kind}`)}
            hasError={[...errors.keys()].some((control) => !['host', 'port', 'targetPort'].includes(control))}
          >
            <div class="column">
              <KindFields form={form} />
              {options}
            </div>
          </Collapsible>
        </>
      ) : (
        <>
          <p class="mono wrap">{formatRoute(route)}</p>
          {options}
        </>
      )}
    </ActionDialog>
  );
}

/** Appears only if the app declares roles, or the route follows one. */
function RoleField({ form: { draft, change }, app }: FieldsProps & { readonly app: AppName }) {
  const query = { stack: app.stack, app: app.app };
  const appAddress = useItem('listAppAddresses', { query, topics: ['apps'] }).value?.items[0];
  const names = new Set(['', draft.role, ...(appAddress?.roles ?? []).map(({ name }) => name)]);
  if (names.size === 1) return null;
  return (
    <ChoiceField
      label={t('replicaRole.one')}
      hint={t('replicaRole.routeHint')}
      value={draft.role}
      choices={[...names].map((value) => ({ value, label: value || t('replicaRole.all') }))}
      onChoice={(role) => change({ role })}
    />
  );
}

const check = (
  { draft, change }: Form<RouteDraft>,
  field: 'default' | 'proxyProtocol' | 'sticky' | 'stripPrefix' | 'breakerTimeouts',
  label: string,
) => <CheckField label={label} isChecked={draft[field]} onCheck={(isChecked) => change({ [field]: isChecked })} />;

/** Returns the props of a select for a field with fixed values. */
const choice = <F extends 'kind' | 'redirect' | 'accessLog' | 'fallbackKind'>(
  { draft, change }: Form<RouteDraft>,
  field: F,
  values: readonly RouteDraft[F][],
  labelOf: (value: RouteDraft[F]) => string,
) => ({
  value: draft[field],
  choices: values.map((value) => ({ value, label: labelOf(value) })),
  onChoice: (value: string) => change({ [field]: value }),
});

const AddressField = ({ form: { draft, bind } }: FieldsProps) =>
  hasPort(draft) ? (
    <TextField label={routeText('port')} hint={routeText('portHint')} {...bind('port')} />
  ) : (
    <TextField
      label={fieldText('domain')}
      hint={draft.kind === 'http' ? routeText('hostHint') : undefined}
      placeholder="shop.example.com"
      {...bind('host')}
    />
  );

const KindFields = ({ form }: FieldsProps) => (
  <div class="form-grid">
    <ChoiceField
      label={routeText('kind')}
      hint={routeText(`kind.${form.draft.kind}Hint`)}
      {...choice(form, 'kind', routeKinds, (kind) => routeText(`kind.${kind}`))}
    />
    {form.draft.kind === 'http' && (
      <TextField label={routeText('path')} hint={routeText('pathHint')} {...form.bind('path')} />
    )}
  </div>
);

function HttpFields({ form }: FieldsProps) {
  const isPublic = form.draft.kind === 'http';
  return (
    <>
      <div class="form-grid">
        {isPublic && (
          <ChoiceField
            label={routeText('redirectHttps')}
            hint={routeText(`redirect.${form.draft.redirect}Hint`)}
            {...choice(form, 'redirect', redirectModes, (mode) => routeText(`redirect.${mode}`))}
          />
        )}
        <ChoiceField
          label={routeText('accessLog')}
          hint={form.draft.accessLog === 'with-query' ? routeText('accessLogHint') : undefined}
          {...choice(form, 'accessLog', accessLogModes, (mode) => routeText(`accessLog.${mode}`))}
        />
      </div>
      <div class="column-tight">
        {isPublic && check(form, 'default', routeText('defaultHint'))}
        {isPublic && check(form, 'stripPrefix', routeText('stripPrefixHint'))}
        {check(form, 'sticky', routeText('stickyHint'))}
      </div>
    </>
  );
}

function LimitFields({ form: { draft, errors, bind } }: FieldsProps) {
  const none = routeText('noLimit');
  return (
    <Collapsible
      title={routeText('limits')}
      summary={routeText('limitsSummary', {
        body: draft.maxBodyBytes || none,
        connect: draft.connectTimeoutMs,
        idle: draft.timeoutMs || none,
      })}
      hasError={['maxBodyBytes', 'connectTimeoutMs', 'timeoutMs'].some((control) => errors.has(control))}
    >
      <div class="form-grid">
        <QuantityField unit="size" label={routeText('maxBody')} placeholder={none} {...bind('maxBodyBytes')} />
        <QuantityField
          unit="duration"
          label={routeText('connectTimeout')}
          hint={routeText('connectTimeoutHint')}
          {...bind('connectTimeoutMs')}
        />
        <QuantityField
          unit="duration"
          label={routeText('idleTimeout')}
          hint={routeText('idleTimeoutHint')}
          placeholder={none}
          {...bind('timeoutMs')}
        />
      </div>
    </Collapsible>
  );
}

function BreakerFields({ form, app }: FieldsProps & { readonly app: AppName | undefined }) {
  const { draft, errors, bind } = form;
  const { value: apps = [] } = useApps();
  const off = t('route.off');
  return (
    <Collapsible
      title={t('route.breaker')}
      summary={
        draft.breakerFailures === '0'
          ? off
          : routeText('breakerRule', { count: draft.breakerFailures, time: draft.breakerOpenMs })
      }
      hasError={[...errors.keys()].some((control) => /^(breaker|fallback)/.test(control))}
    >
      <div class="form-grid">
        <TextField
          label={routeText('breakerFailures')}
          hint={routeText('breakerFailuresHint')}
          {...bind('breakerFailures')}
        />
        <QuantityField
          unit="duration"
          label={routeText('breakerOpen')}
          hint={routeText('breakerOpenHint')}
          {...bind('breakerOpenMs')}
        />
        <ListField
          suggestions={['5xx', '502', '503', '504']}
          label={routeText('breakerStatuses')}
          placeholder={off}
          {...bind('breakerStatuses')}
        />
        <QuantityField unit="duration" label={routeText('breakerSlow')} placeholder={off} {...bind('breakerSlowMs')} />
        <div class="whole">{check(form, 'breakerTimeouts', routeText('breakerTimeouts'))}</div>
        <TextField
          label={routeText('breakerErrors')}
          hint={routeText('breakerErrorsHint')}
          placeholder={off}
          {...bind('breakerErrorPercent')}
        />
        <ChoiceField
          label={routeText('fallback')}
          hint={routeText('fallbackHint')}
          {...choice(form, 'fallbackKind', fallbackKinds, (kind) => routeText(`fallback.${kind}`))}
        />
        {draft.fallbackKind === 'app' && (
          <>
            <TextField
              label={routeText('fallbackApp')}
              hint={routeText('fallbackAppHint')}
              suggestions={apps.filter(({ stack }) => stack === app?.stack).map(({ name }) => name)}
              {...bind('fallbackApp')}
            />
            <TextField label={routeText('fallbackPort')} {...bind('fallbackPort')} />
          </>
        )}
        {draft.fallbackKind === 'response' && (
          <>
            <TextField label={routeText('fallbackStatus')} {...bind('fallbackStatus')} />
            <TextField
              label={routeText('fallbackType')}
              hint={routeText('fallbackTypeHint')}
              {...bind('fallbackType')}
            />
            <TextField label={routeText('fallbackBody')} rows={3} isWide {...bind('fallbackBody')} />
          </>
        )}
      </div>
    </Collapsible>
  );
}
