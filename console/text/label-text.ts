import { language } from './text.ts';

const en = {
  beta: 'Beta',
  betaHint: 'Tested on real hosts, but not under all the faults that stable features are',
  experimental: 'Experimental',
  experimentalHint: 'Tested only against imitations. Try it before you rely on it',
  chat: 'chat services',
};

const zh: typeof en = {
  beta: '测试版',
  betaHint: '已在真实主机上测试，但未经历稳定功能所经历的全部故障测试',
  experimental: '实验性',
  experimentalHint: '仅针对模拟环境测试过。请先试用，再依赖它',
  chat: '聊天服务',
};

/** Works like `t`, for the labels of features, which are not part of the first load. */
export const labelText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
