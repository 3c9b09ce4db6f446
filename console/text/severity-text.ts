import { language } from './text.ts';

const en = {
  label: 'Severity',
  any: 'Any severity',
  warning: 'Warnings and errors',
  error: 'Errors',
};

const zh: typeof en = {
  label: '严重程度',
  any: '任意严重程度',
  warning: '警告和错误',
  error: '错误',
};

/** Works like `t`, for the severity filter of events. */
export const severityText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
