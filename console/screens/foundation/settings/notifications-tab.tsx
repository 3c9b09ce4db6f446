import { notificationChannels } from '../../../../protocol/schemas/health/notification.ts';
import { heartbeat, smtp } from '../../../../protocol/schemas/health/notification-settings.ts';
import { labelText } from '../../../text/label-text.ts';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { ResourcePanel } from '../resources/resource-panel.tsx';
import { SilencesPanel } from './silences-panel.tsx';

const POLL_MS = 10_000;

/** Lists the notification channels and the silences. Mesh admins also see the SMTP server and the heartbeat. */
export const NotificationsTab = () => (
  <div class="column">
    <ResourcePanel
      kind={notificationChannels}
      badge={<FeatureLabel of="chat" subject={labelText('chat')} />}
      pollMs={POLL_MS}
    />
    <SilencesPanel />
    <IfAllowed permission="smtp.put">
      <ResourcePanel kind={smtp} />
      <ResourcePanel kind={heartbeat} />
    </IfAllowed>
  </div>
);
