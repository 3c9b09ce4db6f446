import type { Event } from '../../protocol/schemas/event.ts';
import { linkTo } from '../store/link.ts';
import { apiText, t } from '../text/text.ts';
import { Age } from './age.tsx';
import { Empty } from './panel.tsx';

/** Lists events, newest first, with links to the related app, operation and host. */
export function EventList({ events, emptyText }: { readonly events: readonly Event[]; readonly emptyText: string }) {
  if (events.length === 0) return <Empty title={emptyText} />;
  return (
    <ol class="timeline">
      {events.toReversed().map((event) => (
        <li key={event.id}>
          <Age at={event.at} />
          <div>
            <p class="wrap">{apiText(event.message, event.codedMessage)}</p>
            <p class="row kind">
              <code>{event.kind}</code>
              {event.actor !== undefined && (
                <a href={linkTo(['events'], { actor: event.actor })}>{t('event.by', { actor: event.actor })}</a>
              )}
              {event.group !== undefined && event.app !== undefined && (
                <a href={linkTo(['apps', event.group, event.app])}>
                  {event.group}/{event.app}
                </a>
              )}
              {event.operation !== undefined && (
                <a href={linkTo(['operations', event.operation])}>{t('operation.one')}</a>
              )}
              {event.host !== undefined && <a href={linkTo(['hosts', event.host])}>{t('host.one')}</a>}
            </p>
          </div>
        </li>
      ))}
    </ol>
  );
}
