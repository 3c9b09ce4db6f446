import { language } from './text.ts';

const en = {
  base: 'Base image',
  markAsBase: 'Offer as a base image for builds',
  bases: 'Built on',
  derived: 'Derived images',
  addedLayers: 'Added layers',
  truncated: 'This list may be incomplete',
  immutableTags: 'Immutable tags',
  immutableTagsHint: 'Matching tags cannot be moved or deleted, even by retention. Use * for all tags.',
};

const zh: typeof en = {
  base: '基础镜像',
  markAsBase: '作为构建可选的基础镜像',
  bases: '基于',
  derived: '衍生镜像',
  addedLayers: '新增层数',
  truncated: '此列表可能不完整',
  immutableTags: '不可变标签',
  immutableTagsHint: '匹配的标签不能被移动或删除，保留规则也不会删除它们。用 * 表示所有标签。',
};

/** Works like `t`, for base images, lineage and immutable tags, which are not part of the first load. */
export const lineageText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
