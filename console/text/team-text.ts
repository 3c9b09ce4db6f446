import { enTeams } from './en-teams.ts';
import { fill } from './messages.ts';
import { language } from './text.ts';
import { zhTeams } from './zh/teams.ts';

const tables = { en: enTeams, zh: zhTeams };

/** Works like `t`, for the messages of the team screens. */
export const teamText = (key: keyof typeof enTeams, values: Readonly<Record<string, string | number>> = {}): string =>
  fill(tables[language.value][key], values);
