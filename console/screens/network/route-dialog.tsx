import { useState } from 'preact/hooks';
import { toDetail } from '../../../protocol/messages/message.ts';
import type { SwitchSetting, TextSetting } from '../../../protocol/route-settings.ts';
import type { Route } from '../../../protocol/schemas/route.ts';
import { call } from '../../api/client.ts';
import { type AppName, useApps } from '../../store/lists.ts';
import { refresh } from '../../store/resource.ts';
import type { MessageKey } from '../../text/messages.ts';
import { detailText, t } from '../../text/text.ts';
import { CheckField } from '../../ui/check-field.tsx';
import { Collapsible } from '../../ui/collapsible.tsx';
import { ActionDialog } from '../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../ui/text-field.tsx';
import { changeOf, draftOf, fallbackKinds, isHttp, type RouteDraft } from './route-draft.ts';

interface RouteDialogProps {
  /** If undefined, the user selects the app. */
  readonly app: AppName | undefined;
  /** The route to edit. Its address cannot change. */
  readonly route?: Route;
}

/** Adds a route, or edits the options of one. */
export function RouteDialog({ app: given, route }: RouteDialogProps) {
  const [initial] = useState(() => draftOf(route));
  const [draft, setDraft] = useState(initial);
  const [app, setApp] = useState(given);
  const change = (part: Partial<RouteDraft>): void => setDraft((before) => ({ ...before, ...part }));
  const read = changeOf(draft, initial);
  const errors = new Map(
    read.ok ? [] : read.errors.map(({ setting = 'route', message }) => [setting, detailText(toDetail(message))]),
  );
  const isNew = route === undefined;
  return (
    <ActionDialog
      title={t(isNew ? 'route.add' : 'route.edit')}
      action={t(isNew ? 'route.add' : 'action.save')}
      canSubmit={read.ok && app !== undefined}
      onSubmit={async () => {
        if (!read.ok || app === undefined) return;
        await call('addRoute', { params: app, body: read.request });
        refresh('listRoutes');
        refresh('getRoute');
      }}
    >
      {given === undefined && <AppField app={app} onApp={setApp} />}
      <TextField
        label={t('route.one')}
        hint={isNew ? t('route.hint') : undefined}
        error={draft.route === '' ? undefined : errors.get('route')}
        placeholder="shop.example.com:8080"
        value={draft.route}
        isReadOnly={!isNew}
        onText={(text) => change({ route: text })}
      />
      {isHttp(draft) && <HttpFields draft={draft} errors={errors} isNew={isNew} onChange={change} />}
    </ActionDialog>
  );
}

function AppField({ app, onApp }: { readonly app: AppName | undefined; readonly onApp: (app?: AppName) => void }) {
  const { value: apps = [] } = useApps();
  const known = new Map(apps.map(({ group, name }) => [`${group}/${name}`, { group, app: name }]));
  return (
    <ChoiceField
      label={t('app.one')}
      value={app === undefined ? '' : `${app.group}/${app.app}`}
      choices={[
        { value: '', label: t('route.selectApp') },
        ...[...known.keys()].map((value) => ({ value, label: value })),
      ]}
      onChoice={(value) => onApp(known.get(value))}
    />
  );
}

interface HttpFieldsProps {
  readonly draft: RouteDraft;
  readonly errors: ReadonlyMap<string, string>;
  readonly isNew: boolean;
  readonly onChange: (change: Partial<RouteDraft>) => void;
}

function HttpFields({ draft, errors, isNew, onChange }: HttpFieldsProps) {
  const check = (setting: SwitchSetting) => (
    <CheckField
      label={t(`route.${setting}Hint`)}
      isChecked={draft[setting]}
      onCheck={(isChecked) => onChange({ [setting]: isChecked })}
    />
  );
  const text = (setting: TextSetting, label: MessageKey, hint?: MessageKey, rows = 1) => (
    <TextField
      label={t(label)}
      hint={hint && t(hint)}
      error={errors.get(setting)}
      rows={rows}
      isWide={rows > 1}
      value={draft[setting]}
      onText={(value) => onChange({ [setting]: value })}
    />
  );
  const hasError = (...settings: readonly TextSetting[]): boolean => settings.some((setting) => errors.has(setting));
  return (
    <>
      <div class="stack-tight">
        {isNew && check('internal')}
        {(!draft.internal || draft.default) && check('default')}
        {!draft.internal && check('redirectHttps')}
        {!draft.internal && check('stripPrefix')}
        {check('sticky')}
      </div>
      <Collapsible
        title={t('route.limits')}
        summary={t('route.limitsSummary', {
          body: draft.maxBody,
          connect: draft.connectTimeout,
          idle: draft.idleTimeout,
        })}
        hasError={hasError('maxBody', 'connectTimeout', 'idleTimeout')}
      >
        <div class="form-grid">
          {text('maxBody', 'route.maxBody', 'route.maxBodyHint')}
          {text('connectTimeout', 'route.connectTimeout', 'route.connectTimeoutHint')}
          {text('idleTimeout', 'route.idleTimeout', 'route.idleTimeoutHint')}
        </div>
      </Collapsible>
      <Collapsible
        title={t('route.breaker')}
        summary={
          draft.breakerFailures === '0'
            ? t('route.off')
            : t('route.breakerRule', { count: draft.breakerFailures, time: draft.breakerOpen })
        }
        hasError={hasError('breakerFailures', 'breakerOpen', 'fallback', 'fallbackStatus')}
      >
        <div class="form-grid">
          {text('breakerFailures', 'route.breakerFailures', 'route.breakerFailuresHint')}
          {text('breakerOpen', 'route.breakerOpen', 'route.breakerOpenHint')}
          <ChoiceField
            label={t('route.fallback')}
            hint={t('route.fallbackHint')}
            value={draft.fallbackKind}
            choices={fallbackKinds.map((value) => ({ value, label: t(`route.fallback.${value}`) }))}
            onChoice={(value) => onChange({ fallbackKind: fallbackKinds.find((kind) => kind === value) ?? 'none' })}
          />
          {draft.fallbackKind === 'app' && text('fallback', 'route.fallbackApp', 'route.fallbackAppHint')}
          {draft.fallbackKind === 'response' && (
            <>
              {text('fallbackStatus', 'route.fallbackStatus')}
              {text('fallbackType', 'route.fallbackType', 'route.fallbackTypeHint')}
              {text('fallbackBody', 'route.fallbackBody', undefined, 3)}
            </>
          )}
        </div>
      </Collapsible>
    </>
  );
}
