import { enUsers } from './en-users.ts';
import { fill } from './messages.ts';
import { language } from './text.ts';
import { zhUsers } from './zh/users.ts';

const tables = { en: enUsers, zh: zhUsers };

/** Works like `t`, for the messages of the user and account screens. */
export const userText = (key: keyof typeof enUsers, values: Readonly<Record<string, string | number>> = {}): string =>
  fill(tables[language.value][key], values);
