import { enBuilds } from './en-builds.ts';
import { fill } from './messages.ts';
import { language } from './text.ts';
import { zhBuilds } from './zh/builds.ts';

const tables = { en: enBuilds, zh: zhBuilds };

/** Works like `t`, for the messages of the build screens. */
export const buildText = (key: keyof typeof enBuilds, values: Readonly<Record<string, string | number>> = {}): string =>
  fill(tables[language.value][key], values);
