import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { detailText } from '../../../text/text.ts';

/** Says why the names of routes have no trusted certificate. Only a failure is highlighted. */
export function CertificateNotes({ routes }: { readonly routes: readonly Route[] }) {
  const warnings = new Map(
    routes.flatMap(({ certificateWarning: each }) => (each ? [[each.name, each] as const] : [])),
  );
  return (
    <>
      {[...warnings.values()].map((warning) => (
        <p key={warning.name} class={warning.kind.endsWith('failed') ? 'problem wrap' : 'muted wrap'}>
          {warning.name}: {detailText(warning)}
        </p>
      ))}
    </>
  );
}
