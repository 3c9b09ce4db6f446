import type { IngressSettings } from '../../../../protocol/schemas/traffic/route.ts';
import { FieldReader, PORT_MAX } from '../../../format/field-reader.ts';
import { eachLine, parseConstraint, writeConstraint } from '../../../format/rules.ts';

/** Returns the raw values of the ingress dialog's fields. */
export const draftOf = ({ domain = '', selector, trustedProxies = [], proxyProtocolPorts }: IngressSettings) => ({
  domain,
  selector: selector.map(writeConstraint).join('\n'),
  trustedProxies: trustedProxies.join('\n'),
  http: String(proxyProtocolPorts?.http ?? ''),
  https: String(proxyProtocolPorts?.https ?? ''),
});
export type IngressDraft = Readonly<ReturnType<typeof draftOf>>;

/** Reads all settings, with the values that clear those that are empty. */
export function settingsOf(draft: IngressDraft) {
  const reader = new FieldReader();
  const selector = eachLine(parseConstraint)(draft.selector);
  if (selector === undefined) reader.refuse('selector', 'selector');
  const port = (scheme: 'http' | 'https') =>
    draft[scheme].trim() === '' ? {} : { [scheme]: reader.integer(scheme, draft[scheme], PORT_MAX) };
  const value = {
    domain: draft.domain.trim() || null,
    selector: selector ?? [],
    trustedProxies: reader.ranges('trustedProxies', draft.trustedProxies),
    proxyProtocolPorts: { ...port('http'), ...port('https') },
  };
  return { value, faults: reader.faults };
}

/** Returns the control that a field error of the API is about. */
export const controlOf = ({ pointer }: { readonly pointer: string }): string | undefined =>
  /^(?:\/proxyProtocolPorts)?\/(domain|selector|trustedProxies|https?)\b/.exec(pointer)?.[1];
