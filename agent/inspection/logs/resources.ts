import { msg } from '../../../protocol/messages/message.ts';
import { logForwards } from '../../../protocol/schemas/inspection/log-forward.ts';
import type { HooksOf } from '../../foundation/resources/serve-resource.ts';
import { invalidField, serveResource } from '../../foundation/resources/serve-resource.ts';
import type { LogsApi } from './api.ts';

const hooks: HooksOf<typeof logForwards, LogsApi> = {
  prepare(values) {
    if (!URL.parse(values.url)?.hostname) throw invalidField('url', msg('logs.url-invalid'));
    return values;
  },
  async present(forwards, { platform, request }) {
    const presented = await platform.withForwardProgress(forwards);
    if (request.may('log-forward.put', { type: 'mesh' })) return presented;
    // The path or query of a collector's URL may contain a secret.
    return presented.map((forward) => ({ ...forward, url: /^[^/]*\/\/[^/?]*/.exec(forward.url)?.[0] ?? '' }));
  },
};

export const logResources = [serveResource(logForwards, hooks)];
