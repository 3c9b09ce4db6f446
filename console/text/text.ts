import { effect, signal } from '@preact/signals';
import type { Message } from '../../protocol/messages/template.ts';
import type { Problem } from '../../protocol/schemas/foundation/common.ts';
import { en } from './en.ts';
import { fill, type MessageKey, type Messages } from './messages.ts';

export type Language = 'en' | 'zh';

const KEY = 'shoal-language';

/** English is part of the first load. Other languages are loaded when they are selected. */
const others: Readonly<Record<Exclude<Language, 'en'>, () => Promise<Texts>>> = {
  zh: async () => {
    const { zh, problemTitles, translate } = await import('./zh/index.ts');
    return { messages: zh, problemTitles, translate };
  },
};

interface Texts {
  readonly messages: Messages;
  /** Translated problem titles by error code. The API sends them in English. */
  readonly problemTitles: Readonly<Record<string, string>>;
  /** Renders a message of the API. Returns undefined to show the English text that the API sent with it. */
  readonly translate: (message: unknown) => string | undefined;
}

const english: Texts = { messages: en, problemTitles: {}, translate: () => undefined };
const texts = signal(english);

/** The selected language. */
export const language = signal<Language>(chosen());

function chosen(): Language {
  const stored = localStorage.getItem(KEY) ?? navigator.language;
  return stored.startsWith('zh') ? 'zh' : 'en';
}

/** Returns a message in the selected language, with its `{placeholders}` filled in. */
export function t(key: MessageKey, values: Readonly<Record<string, string | number>> = {}): string {
  return fill(texts.value.messages[key], values);
}

/** Returns a text of the API in the user's language, or the API's English text if it has no known code. */
const apiText = (text: string, coded: Message | undefined): string => texts.value.translate(coded) ?? text;

/** Returns the `detail` of a problem, refusal, step or reason in the user's language. */
export const detailText = (
  source: { readonly detail?: string; readonly codedDetail?: Message | undefined } | undefined,
): string => apiText(source?.detail ?? '', source?.codedDetail);

/** Returns a problem's title in the selected language. */
export const titleOf = ({ code, title }: Pick<Problem, 'code' | 'title'>): string =>
  texts.value.problemTitles[code] ?? title;

/** Loads the messages and saves the selection whenever the language changes. */
export function applyLanguage(): () => void {
  return effect(() => {
    const wanted = language.value;
    document.documentElement.lang = wanted;
    localStorage.setItem(KEY, wanted);
    const load = wanted === 'en' ? Promise.resolve(english) : others[wanted]();
    void load.then((loaded) => {
      if (language.peek() === wanted) texts.value = loaded;
    });
  });
}
