import { language } from './text.ts';

const en = {
  base: 'Base image',
  markAsBase: 'Offer as a base image for builds',
  bases: 'Built on',
  derived: 'Derived images',
  addedLayers: 'Added layers',
  truncated: 'This list may be incomplete',
};

const zh: typeof en = {
  base: '基础镜像',
  markAsBase: '作为构建可选的基础镜像',
  bases: '基于',
  derived: '衍生镜像',
  addedLayers: '新增层数',
  truncated: '此列表可能不完整',
};

/** Works like `t`, for base images and lineage, which are not part of the first load. */
export const lineageText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
