import type { Repository } from '../data/backups/places/restic/restic.ts';
import type { Adapters } from './modules.ts';

/** Returns a port on which `methods` fail if `check` throws. It gets their first argument. */
function guarded<Port extends object>(
  port: Port,
  methods: readonly (keyof Port)[],
  check: (first: unknown) => void,
): Port {
  return new Proxy(port, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      if (!methods.some((method) => method === name)) return member.bind(target);
      return async (...args: unknown[]) => {
        check(args[0]);
        return await member.apply(target, args);
      };
    },
  });
}

/**
 * Makes every call that changes an outside system fail while a restored mesh is paused. This stops a controller that lacks the
 * condition `resumed`, and tells a user why a command is refused. Add each new port that writes to another system.
 */
export function guardOutside(adapters: Adapters, check: () => void): Adapters {
  const { acme, buckets, collectors, dnsProvider, forges, postWebhook, pusher, restic, sendMail } = adapters;
  return {
    ...adapters,
    acme: guarded(acme, ['order'], check),
    buckets: guarded(buckets, ['put', 'delete'], check),
    dnsProvider: guarded(dnsProvider, ['apply'], check),
    forges: guarded(forges, ['setStatus', 'addWebhook'], check),
    poolDriver: guarded(adapters.poolDriver, ['create', 'delete'], check),
    pusher: guarded(pusher, ['checkTarget', 'pushBlob', 'pushManifest'], check),
    restic: guarded(restic, ['init', 'backUp', 'forget', 'prune', 'rebuildIndex', 'check', 'unlock'], (repository) => {
      if ((repository as Repository).served === undefined) check();
    }),
    collectors: {
      open(settings) {
        check();
        return collectors.open(settings);
      },
    },
    async postWebhook(...args) {
      check();
      return await postWebhook(...args);
    },
    async sendMail(...args) {
      check();
      return await sendMail(...args);
    },
  };
}
