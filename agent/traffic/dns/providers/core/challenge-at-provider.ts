import { fromDetail, type Message } from '../../../../../protocol/messages/message.ts';
import type { DnsChallengeRecord } from '../../../../../protocol/schemas/traffic/dns.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { dnsSyncRecords } from '../../records.ts';

/**
 * Says whether a zone's provider has accepted a challenge. Its other name servers may need a few more seconds.
 * `problem` is the last failure, which is being retried. Without it, the zone's steward has not tried yet.
 */
export function challengeAtProvider(
  view: CatalogView,
  zone: string,
  { name, value }: DnsChallengeRecord,
): { readonly isPublished: boolean; readonly problem?: Message | undefined } {
  const status = view.get(dnsSyncRecords.key(zone));
  if (status?.challenges.includes(value)) return { isPublished: true };
  const problem = status?.error ?? status?.problems.find((each) => each.name === name);
  return { isPublished: false, problem: problem && fromDetail(problem) };
}
