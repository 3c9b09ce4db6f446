import type { CertificateWarning } from '../../protocol/schemas/traffic/certificate.ts';
import type { Route } from '../../protocol/schemas/traffic/route.ts';
import type { Session } from './session.ts';
import { printableLine } from './view/format.ts';

const NAMES_SHOWN = 3;

/** Returns one line for each reason why names lack a trusted certificate. */
export function certificateWarningsOf(routes: readonly Route[]): { kind: CertificateWarning['kind']; text: string }[] {
  const warnings = routes.flatMap(({ certificateWarning }) => certificateWarning ?? []);
  return [...Map.groupBy(warnings, ({ kind }) => kind)].flatMap(([kind, ofKind]) =>
    [...Map.groupBy(ofKind, ({ detail }) => detail)].map(([detail, same]) => {
      const names = [...new Set(same.map(({ name }) => name))];
      const more = names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : '';
      return { kind, text: `${names.slice(0, NAMES_SHOWN).join(', ')}${more}: ${detail}` };
    }),
  );
}

/** Prints why names lack a trusted certificate. Only a failure is a warning, because using the mesh's CA may be intended. */
export function noteCertificates(session: Session, routes: readonly Route[]): void {
  for (const { kind, text } of certificateWarningsOf(routes)) {
    const line = printableLine(text);
    session.info(kind.endsWith('failed') ? session.paint('busy', `warning: ${line}`) : `note: ${line}`);
  }
}
