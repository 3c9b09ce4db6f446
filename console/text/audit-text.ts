import { enAudit } from './en-audit.ts';
import { fill } from './messages.ts';
import { language } from './text.ts';
import { zhAudit } from './zh/audit.ts';

const tables = { en: enAudit, zh: zhAudit };

/** Works like `t`, for the messages of the audit screen. */
export const auditText = (key: keyof typeof enAudit, values: Readonly<Record<string, string | number>> = {}): string =>
  fill(tables[language.value][key], values);
