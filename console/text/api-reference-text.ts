import { language } from './text.ts';

const en = {
  search: 'Search operations',
  help: 'In the examples, replace the words in capitals. Put "Authorization: Bearer TOKEN" in auth-header.txt.',
  body: 'Request body',
  parameters: 'Parameters',
  responses: 'Responses',
  required: 'required',
};

const zh: typeof en = {
  search: '搜索接口',
  help: '请替换示例中的大写单词，并将 "Authorization: Bearer TOKEN" 写入 auth-header.txt。',
  body: '请求体',
  parameters: '参数',
  responses: '响应',
  required: '必填',
};

/** Works like `t`, for the messages of the API reference. */
export const apiReferenceText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
