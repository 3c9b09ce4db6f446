import type { Silence } from '../schemas/health/silence.ts';

/** Lists what a silence is limited to, such as `app=shop/web kind=app.down`. It is empty for a silence of all alerts. */
export const scopeOf = ({ team, stack, app, host, alertKind }: Silence): string =>
  [
    team && `team=${team}`,
    stack && (app ? `app=${stack}/${app}` : `stack=${stack}`),
    host && `host=${host.name}`,
    alertKind && `kind=${alertKind}`,
  ]
    .filter(Boolean)
    .join(' ');
