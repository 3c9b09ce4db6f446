import { liveness, servedBy } from '../store/changes.ts';
import { nowMs } from '../store/clock.ts';
import { useHosts } from '../store/lists.ts';
import { changeWarnings } from '../store/session.ts';
import { t } from '../text/text.ts';
import { Icon } from '../ui/icon.tsx';
import { MessageText } from '../ui/message-text.tsx';
import { type OtherMember, otherMembers } from './other-members.ts';

/** The banner appears only after the connection has been down this long. */
const BANNER_DELAY_MS = 4_000;

/** Warns that the page may be out of date because the serving member is unreachable or has lost contact with other members. */
export function Banners() {
  // Load the hosts while connected, so that their addresses are known after the connection is lost.
  const { value: hosts = [] } = useHosts();
  const served = servedBy.value;
  const now = liveness.value;
  if (now.state === 'reconnecting' && nowMs.value - now.sinceMs > BANNER_DELAY_MS) {
    return (
      <DisconnectedBanner
        name={served?.hostName ?? location.host}
        others={otherMembers(hosts, served?.hostId, location.hash)}
      />
    );
  }
  if (now.state !== 'live' || served === undefined || served.alive === served.members) {
    return (
      <div class="banners">
        {served?.pausedAt !== undefined && <PausedBanner />}
        <ChangeWarnings />
      </div>
    );
  }
  const { alive, members } = served;
  return (
    <div class="banners">
      <div class="banner" role="status">
        <Icon name="warning" />
        <p>
          <strong>{t(served.isolated ? 'banner.isolated' : 'banner.partition', { alive, members })}</strong>{' '}
          {t(served.isolated ? 'banner.isolatedDescription' : 'banner.partitionDescription')}
        </p>
        <a href="#/hosts">{t('nav.hosts')}</a>
      </div>
      {served.pausedAt !== undefined && <PausedBanner />}
      <ChangeWarnings />
    </div>
  );
}

function ChangeWarnings() {
  if (changeWarnings.value.length === 0) return null;
  const close = () => {
    changeWarnings.value = [];
  };
  return (
    <div class="banner" role="status">
      <Icon name="warning" />
      <p>
        {[...new Map(changeWarnings.value.map((each) => [each.detail, each]))].map(([text, warning]) => (
          <span key={text}>
            <MessageText of={warning} />{' '}
          </span>
        ))}
      </p>
      <button type="button" class="button" onClick={close}>
        {t('action.close')}
      </button>
    </div>
  );
}

const PausedBanner = () => (
  <div class="banner" role="status">
    <Icon name="warning" />
    <p>
      <strong>{t('banner.paused')}</strong> {t('banner.pausedDescription')}
    </p>
    <a href="#/settings?tab=backups">{t('nav.backups')}</a>
  </div>
);

const SHOWN_MAX = 8;

function DisconnectedBanner({ name, others }: { readonly name: string; readonly others: readonly OtherMember[] }) {
  const links = others.filter((other) => 'url' in other);
  const [tunnel] = links.length > 0 ? [] : others.filter((other) => 'port' in other);
  return (
    <div class="banners">
      <div class="banner" role="alert">
        <Icon name="warning" />
        <p>
          <strong>{t('banner.disconnected', { name })}</strong>{' '}
          {t(
            links.length > 0
              ? 'banner.disconnectedOthers'
              : tunnel === undefined
                ? 'banner.disconnectedAlone'
                : 'banner.disconnectedTunnel',
          )}
          {tunnel !== undefined && (
            <>
              {' '}
              <code>{`ssh -N -L ${location.port || 80}:127.0.0.1:${tunnel.port} ${tunnel.name}`}</code>
            </>
          )}
        </p>
        {links.slice(0, SHOWN_MAX).map(({ name: other, url }) => (
          <a key={url} class="button" href={url}>
            {other}
          </a>
        ))}
      </div>
    </div>
  );
}
