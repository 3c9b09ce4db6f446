import { language } from './text.ts';

const en = {
  search: 'Search operations',
  help: 'Examples show required fields with placeholder values. Put "Authorization: Bearer TOKEN" in auth-header.txt.',
  body: 'Request body',
};

const zh: typeof en = {
  search: '搜索接口',
  help: '示例仅包含必填字段，取值为占位符。请将 "Authorization: Bearer TOKEN" 写入 auth-header.txt。',
  body: '请求体',
};

/** Works like `t`, for the messages of the API reference. */
export const apiReferenceText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
